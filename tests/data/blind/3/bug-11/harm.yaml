networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage], disks: [10GiB, 10GiB]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 64MiB, place: node1/disk1, used: 32MiB}], guest: {io: [{size: 4KiB, align: 512B, depth: 4, writes: 60%, rate: 2000/s, span: 8MiB}]}}
timeline:
  - {at: 1s, move-storage: {vm: db, to: node1/disk2}, as: move}
end: {at: 4s}
expect:
  - move.outcome == succeeded
