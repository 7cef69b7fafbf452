# node2 has the only vote when the late answers of node1 arrive. node3 gets its vote back first, so the quorum never depends on node1.
name: returning node gets its vote last
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic, without-quorum: turn-off}
vms:
  web: {cluster: office, node: node2, memory: 128KiB}
timeline:
- {at: 1s, fault: {link: node1/lan, delay: 10s, direction: from, for: 10s}}
end: {at: 30s}
