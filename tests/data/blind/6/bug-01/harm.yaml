nodes: {node1: {memory: 1GiB, disks: [1GiB, 1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [1084KiB]
    guest: {ledgers: [{start: 828KiB, records: 64, batch: 6, every: 1s}]}
timeline:
  - {at: 10.3s, move-storage: {vm: db, to: node1/disk2}, as: move}
  - {at: 10.7s, restart: db}
end: {at: 13s}
expect: [move.outcome == succeeded, db.ledger.missing == 0, db.ledger.damaged == 0]
