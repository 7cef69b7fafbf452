# The return said that all were back, and the node stayed paused.
name: a return is ordered while no member answers
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 3s, drain: node2, as: away}
  - {at: 5s, fault: {machine: [node1, node2, node3], crash: true, for: 5s}}
  - {at: 6s, return: away, as: back}
end: {at: 40s}
expect: [node2.paused == false]
