# For `orrery fuzz`: the writes and flushes of two loads overtake each other on their way to a volatile cache.
name: one host and an array that may lose its cache
hard-guests: true
ranges:
  keeps: [none, subset]
  model: [sas-7200, flash]
  format: [part, vhd]
networks: {near: 1Gbit/s, far: {rate: 1Gbit/s, delay: 5ms}}
sans:
  array:
    portals: [near, far]
    paths: round-robin
    path-timeout: 2s
    disks: [{size: 1GiB, model: $model, lazy-cache: true, keeps: $keeps}]
    luns: {one: {size: 64MiB, shared: true}}
nodes:
  node1: {memory: 16MiB, nics: [near, far], disks: [{size: 256MiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/one, as: $format}]
    guest:
      io:
        - {writes: 80%, rate: 1/s, depth: 4, span: 1MiB, flush-every: 3, phases: [{at: 1s, for: 2s, rate: 80/s}]}
      ledgers: [{start: 1MiB, records: 64, batch: 2, every: 700ms}]
timeline:
  - {at: 2s, move-storage: {vm: db, to: node1/disk1}, outcome: succeeded}
end: {at: 4s}
expect: [db.ledger.missing == 0 and db.ledger.damaged == 0]
