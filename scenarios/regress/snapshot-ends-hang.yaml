# The memory of the snapshot is not that of the guest that hangs.
name: a snapshot from before a hang is applied
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 3s, snapshot: db, as: s}
  - {at: 6s, power: {machine: db, do: freeze}}
  - {at: 8s, apply-snapshot: db}
end: {at: 20s}
expect: [db.state == running]
