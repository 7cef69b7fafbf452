# node2 thaws and reads that it was given web2, which has long gone to another node. The oracle
# 'recovery' then forgot that web2 waits for a domain controller.
name: a thawed node reads an outdated change of owner
networks: {lan: 1Gbit/s, cluster: 10Gbit/s}
nodes:
  node1..node3: {memory: 32GiB, nics: [lan]}
clusters:
  office: {nodes: node*, failover: {domain-controllers: dc1}}
vms:
  dc1: {cluster: office, memory: 2GiB, nics: [lan]}
  web1..web2: {cluster: office, memory: 2GiB}
accept: [added-faults]
timeline:
- {at: 30s, fault: {machine: node*, crash: true, for: 1min}}
- {at: 100s, fault: {machine: node2, freeze: true, for: 10s}, as: fuzz4}
- {at: 100s, fail-over: {vm: web2, to: node2}, as: fuzz3, outcome: any}
end: {at: 200s}
