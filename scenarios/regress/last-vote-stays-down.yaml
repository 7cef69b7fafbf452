# A dynamic quorum is down to one vote, whose node then fails for good. The oracle `bystander` expected
# the other two nodes to go on.
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic}
vms:
  web1: {cluster: office, memory: 4MiB}
  bystander: {cluster: "office", memory: 128KiB}
accept: [added-faults]
timeline:
- {at: 1s, fault: {machine: node2, crash: true, for: 10s}, as: fuzz4}
- {at: 8s, fault: {machine: node1, crash: true}, as: fuzz3}
end: {at: 100s}
expect: [not office.quorum]
