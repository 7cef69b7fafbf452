name: straddling-write-half-marked
nodes:
  node1: {memory: 1GiB, disks: [1GiB, 1GiB]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, used: 64MiB, place: node1/disk1}]
    guest: {io: [{size: 48KiB, align: 4KiB, writes: 70%, rate: 200/s}]}
timeline:
  - {at: 1s, move-storage: {vm: db, to: node1/disk2}, as: move}
end: {at: 5s}
expect: [move.outcome == succeeded, db.io.failed == 0]
