# The restore failed, although the VM ran on the restored disks.
name: a restore and a power-on agree
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}, isolation: 4min}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 4s, backup: {volume: office/One}, as: nightly}
  - {at: 10s, restore: {vm: db, from: nightly}, as: back}
  - {at: 10005ms, fault: {link: node1/lan, down: true, for: 20s}}
  - {at: 20s, power: {machine: db, do: power-on}}
end: {at: 2min}
expect: [back.outcome == succeeded, db.state == running]
