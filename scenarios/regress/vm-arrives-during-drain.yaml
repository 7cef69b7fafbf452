# The report said only that the node had no VM to drain, although one arrived right afterwards.
name: a node is drained while a VM is on its way there
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 3s, live-migrate: {vm: db, to: node3}}
  - {at: 3005ms, drain: node3, as: d}
end: {at: 5s}
expect: [d.moved == 0, db.node == node3]
