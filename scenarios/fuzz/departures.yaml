# For `orrery fuzz`: coordinators leave in each orderly way, their volumes take time to move, and repairs copy whole slabs.
name: coordinators leave in order
hard-guests: true
ranges:
  copies: [2, 3]
  mount: [0s, 300ms, 2s]
  unmount: [0s, 500ms]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {vms: {size: 64MiB, mount-time: $mount, unmount-time: $unmount}}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage], disks: [{size: 128MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    pool: {disks: node*/disk*, slab: 5MiB, region: 5MiB}
    volumes:
      Lun: {lun: array/vms, coordinator: node1}
      Mirror: {size: 32MiB, mirror: $copies, coordinator: node1, mount-time: $mount}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 1MiB, place: office/Lun}], guest: {io: [{writes: 70%, rate: 1/s}]}}
  web: {cluster: office, node: node3, memory: 128KiB, disks: [{size: 4MiB, place: office/Mirror}], guest: {io: [{writes: 70%, rate: 1/s}]}}
timeline:
  - {at: 1s, backup: {volume: office/Lun, rate: 500kB/s}, outcome: succeeded}
  - {at: 2s, drain: node1, outcome: succeeded}
  - {at: 10s, resume-node: node1, outcome: succeeded}
  - {at: 11s, shut-down: {machine: node2, for: 2s}, outcome: succeeded}
  - {at: 20s, evict: node3, outcome: succeeded}
  - {at: 26s, join: node3, outcome: succeeded}
end: {at: 32s}
