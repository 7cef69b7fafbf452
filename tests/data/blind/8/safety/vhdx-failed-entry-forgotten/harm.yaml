nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [{size: 16MiB, as: vhdx}], guest: {ledgers: [{start: 2016KiB, records: 256, batch: 1, every: 200ms}]}}
timeline:
  - {at: 0.1ms, fault: {disk: node1/disk1, flush-errors: 100%, for: 3s}}
  - {at: 8s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 10s, power: {machine: db, do: power-on}}
end: {at: 15s}
expect: [db.ledger.missing == 0, db.ledger.damaged == 0]
