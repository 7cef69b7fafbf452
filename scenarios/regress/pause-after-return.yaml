# Another member paused the node after the return had resumed it.
name: a node hangs as its drain begins, and the return comes before its removal
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node3, memory: 1MiB}
timeline:
  - {at: 3s, drain: node2, as: d}
  - {at: 3s, fault: {machine: node2, freeze: true, for: 20s}}
  - {at: 5s, return: d, as: r}
end: {at: 60s}
expect: [node2.paused == false]
