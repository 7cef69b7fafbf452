# The saved memory is that of the guest that hangs.
name: a quick migration takes a hang along
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: office/One}], guest: {ledgers: [{records: 64, batch: 1, every: 200ms}]}}
timeline:
  - {at: 2s, power: {machine: db, do: freeze}}
  - {at: 3s, quick-migrate: {vm: db, to: node3}, as: m}
end: {at: 6s}
expect: [m.outcome == succeeded, db.state == frozen]
