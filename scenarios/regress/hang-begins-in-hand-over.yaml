# It counts as hung once it runs at the target.
name: a guest hangs while its migration has it paused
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
  - {at: 3s, live-migrate: {vm: db, to: node3}, as: m}
  - {when: m.step == resume, power: {machine: db, do: freeze}}
end: {at: 6s}
expect: [db.state == frozen]
