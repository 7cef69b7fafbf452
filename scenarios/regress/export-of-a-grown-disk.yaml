# The oracle snapshots opened the export with the size that the disk had at first.
name: a disk grows and is exported
nodes: {node1: {memory: 32MiB, disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 256KiB
    online-resize: scsi
    disks: [{size: 1MiB, bus: scsi, as: vhdx}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 1s, export: db, as: small}
  - {at: 5s, resize-disk: {vm: db, size: 2MiB}, as: grow}
  - {at: 7s, export: db, as: large}
end: {at: 10s}
expect: [small.outcome == succeeded, grow.outcome == succeeded, large.outcome == succeeded]
