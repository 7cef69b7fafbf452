# Two snapshots with memory, and the first is applied.
nodes:
  node1: {memory: 64MiB, disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [2MiB]
    guest: {writers: [{pages: 128KiB, touch: 20/s}], ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 1s, snapshot: {vm: db, name: first}}
  - {at: 3s, snapshot: {vm: db, name: second}}
  - {at: 5s, apply-snapshot: {vm: db, name: first}}
end: {at: 8s}
