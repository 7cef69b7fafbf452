# yaml-language-server: $schema=../../docs/orrery.schema.json
# These nodes need a domain controller before they start VMs. If the only one is a VM of the same
# cluster, nothing starts after a power cut. A second one outside the cluster breaks the circle.
name: the domain controller runs on its own cluster
vary: [{controllers: dc1, running: 0}, {controllers: dc*, running: 4}]
networks: {lan: 1Gbit/s, cluster: 10Gbit/s}
nodes:
  node1..node3: {memory: 32GiB, nics: [lan, cluster]}
clients:
  dc2: {nics: [lan]}
clusters:
  office: {nodes: node*, failover: {domain-controllers: $controllers}}
vms:
  dc1: {cluster: office, memory: 2GiB, nics: [lan], failover: {priority: high}}
  web1..web4: {cluster: office, memory: 2GiB, nics: [lan]}
timeline:
  - {at: 30s, fault: {machine: node*, crash: true, for: 1min}}
end: {at: 5min}
expect:
  - count(web*.state == running) == $running
report:
  - {show: max(web*.away), heading: downtime}
accept: [still-down/dc1]
