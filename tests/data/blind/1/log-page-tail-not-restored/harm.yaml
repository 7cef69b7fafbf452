name: log-page-tail-not-restored
nodes:
  node1: {memory: 1GiB, disks: [100GiB]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 20GiB, as: vhdx}]
    guest: {io: [{writes: 100%, rate: 5/s, flush-every: 1, start: 17GiB, span: 2GiB}], ledgers: [{start: 16256MiB, batch: 4, every: 100ms}]}
timeline:
  - {at: 2s, shut-down: {machine: node1, for: 1s}}
  - {at: 6s, power: {machine: db, do: power-on}}
end: {at: 8s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.records > 100]
