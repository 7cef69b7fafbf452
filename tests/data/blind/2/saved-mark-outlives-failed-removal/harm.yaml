name: saved mark outlives failed removal
nodes:
  host: {memory: 1GiB, disks: [10GiB]}
vms:
  db:
    node: host
    memory: 4MiB
    stop-action: save
    starts-with-node: true
    disks: [64MiB]
    guest: {ledgers: [{every: 200ms}]}
timeline:
  - {at: 2s, shut-down: {machine: host, for: 1s}}
  - {call: {machine: host, name: rt_store_remove, task: vm-mark}, fault: {machine: host, call-fails: true, for: 1ms}}
  - {at: 10s, fault: {machine: host, crash: true, for: 1s}}
end: {at: 20s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
