# The oracle orders asked for cycles, although only an administrator can make the disks equal.
name: a replicated disk grows at one site only
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 32MiB, nics: [lan], disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 256KiB
    online-resize: scsi
    disks: [{size: 2MiB, bus: scsi, as: vhdx}]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}, {start: 3MiB, records: 64, batch: 1, every: 5s}]}
    replica: {to: node2, every: 30s}
timeline:
  - {at: 35s, resize-disk: {vm: db, size: 4MiB}, as: grow}
end: {at: 4min}
expect: [grow.outcome == succeeded, db.replica.health != normal]
