# For `orrery fuzz`: a node keeps snapshots on its own disk, and so depends on its flushes.
name: snapshots on a local disk
hard-guests: true
ranges:
  model: [sas-7200, flash]
  lazy: [true, false]
  format: [vhd, part]
nodes:
  node1: {memory: 64MiB, disks: [{size: 256MiB, model: $model, lazy-cache: $lazy}]}
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 4MiB, as: $format}]
    guest: {ledgers: [{batch: 2, every: 1s, records: 64}]}
timeline:
  - {at: 1s, every: 3s, times: 3, snapshot: db, as: hourly, outcome: succeeded}
  - {at: 6s, apply-snapshot: db, outcome: succeeded}
  - {at: 9s, delete-snapshot: {vm: db, name: hourly-1}, outcome: succeeded}
end: {at: 12s}
expect: [db.state != paused]
