# For `orrery fuzz`: a guest that flushes, on a local disk with a volatile cache.
name: a VM on a local disk
hard-guests: true
ranges:
  model: [sas-7200, sas-15k, flash]
  keeps: [subset, none, prefix]
  format: [part, vhd]
  depth: 1..8
  lazy: [false, true]
nodes:
  node1: {memory: 64MiB, disks: [{size: 1GiB, model: $model, keeps: $keeps, lazy-cache: $lazy}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, as: $format}]
    guest:
      io: [{writes: 70%, rate: 50/s, depth: $depth, span: 1MiB, flush-every: 4}]
      ledgers: [{start: 8MiB, records: 256, batch: 8, every: 100ms}]
end: {at: 5s}
expect: [db.state != paused]
