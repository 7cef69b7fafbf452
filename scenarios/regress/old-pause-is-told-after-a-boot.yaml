# node3 crashes as it is paused, and is resumed while it is off. At its boot it said that it was paused.
name: a node boots with a pause in its old copy of the database
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, isolation: 5s}
vms:
  web1..web5:
    cluster: office
    memory: 4MiB
    dynamic-memory: {minimum: 1MiB, maximum: 16MiB, buffer: 500%}
    guest:
      demand: {size: 512KiB, phases: [{every: 14s, for: 7s, size: 3MiB}]}
      balloon: {after: 2s, rate: 4MiB/s}
      writers: [{pages: 8MiB, touch: 10/s}]
seed: 201332
thresholds:
  batch-transactions: 2
  volume-requests: 16
  cached-blocks: 4
  array-commands: 8
  unflushed-writes: 2
  merge-pieces: 1
  move-copies: 2
  export-piece: 256KiB
  replica-buffer: 16KiB
  replica-request: 32KiB
  recovery-point: 40s
accept: [added-faults]
timeline:
  - {at: 9.9s, live-migrate: {vm: web3, to: node3, time-limit: 1s}, as: fuzz1, outcome: refused}
  - {at: 11834ms, move-vm: web2, as: fuzz2}
  - {at: 12885ms, pause-node: node3, as: fuzz3}
  - {when: fuzz3.end, delay: 708ms, resume-node: node3, as: fuzz3-undo}
  - {call: {machine: "node3", name: rt_store_put, in: "log_store_save", task: "cluster", object: "cluster/log/*", after: "cluster.applied"}, nth: 14, delay: 1ms, fault: {machine: node3, crash: true, for: 130s}, as: fuzz4}
  - {call: {machine: "node3", name: rt_alloc, in: "orders_add_job", task: "cluster", after: "cluster.applied"}, nth: 1, fault: {machine: node3, call-fails: true, for: 12s}, as: fuzz5}
end: {at: 215s}
