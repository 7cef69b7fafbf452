networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, memory: 16MiB}
timeline:
  - {at: 5s, patch: {cluster: office, reboot: 5s}, as: one}
  - {at: 100s, patch: {cluster: office, reboot: 5s}, as: two}
end: {at: 200s}
expect:
  - two.outcome == succeeded
  - node2.removals == 2
