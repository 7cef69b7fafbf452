# The order waited for ever for a node that its cluster had long removed.
name: the node of a restore stays cut off
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 4s, backup: {volume: office/One}, as: nightly}
  - {at: 10s, restore: {vm: db, from: nightly}, as: back}
  - {at: 10005ms, fault: {link: node1/lan, down: true}}
end: {at: 150s}
expect: [back.outcome == failed, db.state == powered-down]
