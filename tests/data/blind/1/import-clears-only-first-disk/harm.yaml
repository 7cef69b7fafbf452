name: import-clears-only-first-disk
nodes:
  node1: {memory: 1GiB, disks: [10GiB]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [16MiB, 16MiB]
    guest:
      io: [{disk: 2, writes: 50%, rate: 200/s, start: 8MiB, span: 4MiB}]
      ledgers: [{disk: 2, batch: 4, every: 100ms, records: 1000}]
timeline:
  - {at: 1s, export: db, as: backup}
  - {at: 6s, power: {machine: db, do: power-off}}
  - {at: 7s, import: {vm: db, from: backup}, as: restore}
  - {at: 8s, power: {machine: db, do: power-on}}
end: {at: 10s}
expect: [restore.outcome == succeeded, db.ledger.missing == 0, db.ledger.damaged == 0]
