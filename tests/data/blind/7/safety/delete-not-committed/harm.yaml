nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [16MiB], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
sweep: {fault: {machine: node1, crash: true, for: 1s}, at: each record of snapshot.merged}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}}
  - {at: 5.1s, delete-snapshot: {vm: db}, as: gone}
  - {at: 10s, power: {machine: db, do: power-on}}
end: {at: 20s}
expect: [db.ledger.missing == 0, db.ledger.damaged == 0]
