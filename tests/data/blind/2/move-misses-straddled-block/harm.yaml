name: move misses straddled block
nodes:
  node1: {memory: 1GiB, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}, {size: 4GiB, model: flash, keeps: none, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 32MiB, used: 32MiB, place: node1/disk1}]
    guest: {io: [{size: 24KiB, align: 4KiB, writes: 70%, rate: 200/s, depth: 2}]}
timeline:
  - {at: 1s, move-storage: {vm: db, to: node1/disk2}, as: move}
end: {at: 5s}
expect: [move.outcome == succeeded]
