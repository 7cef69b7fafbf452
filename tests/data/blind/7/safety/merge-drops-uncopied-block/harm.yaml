nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [16MiB], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}}
  - {at: 5.1s, delete-snapshot: {vm: db}, as: gone}
  - {at: 5.1s, fault: {disk: node1/disk1, read-errors: 70%, for: 1s}}
  - {at: 20s, restart: db}
end: {at: 25s}
expect: [db.ledger.missing == 0, db.ledger.damaged == 0]
