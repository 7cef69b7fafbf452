nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, as: vhdx}]
    guest:
      io: [{writes: 100%, rate: 2/s, span: 4KiB}]
      ledgers: [{start: 64KiB, records: 256, batch: 1, every: 200ms}]
timeline:
  - {at: 3s, snapshot: db}
  - {at: 6s, restart: db}
end: {at: 8s}
expect: [db.ledger.missing == 0]
