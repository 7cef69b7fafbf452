# A node boots with a storage move in its store, and the first look at that fails. The move never ended.
name: a node cannot list its stored orders at first
networks: {near: 1Gbit/s, far: {rate: 1Gbit/s, delay: 5ms}}
sans:
  array:
    portals: [near, far]
    paths: round-robin
    path-timeout: 2s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true, keeps: subset}]
    luns: {one: {size: 64MiB, shared: true}}
nodes:
  node1: {memory: 16MiB, nics: [near, far], disks: [{size: 256MiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/one, as: part}]
    guest:
      io:
      - {writes: 80%, rate: 1/s, depth: 4, span: 1MiB, flush-every: 3, phases: [{at: 1s, for: 2s, rate: 80/s}]}
      ledgers: [{start: 1MiB, records: 64, batch: 2, every: 700ms}]
seed: 201325
accept: [added-faults]
timeline:
  - {at: 2s, move-storage: {vm: db, to: node1/disk1}}
  - {call: {machine: "node1", name: rt_disk_submit, in: "run_on_disk", task: "storage", object: "read"}, nth: 1, delay: 100us, fault: {machine: node1, crash: true, for: 1s}, as: fuzz1}
  - {call: {machine: "node1", name: rt_store_next, in: "recall_all", task: "orders-recall", object: "order/"}, nth: 1, fault: {machine: node1, call-fails: true, for: 1ms}, as: fuzz2}
end: {at: 184s}
