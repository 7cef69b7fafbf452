networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage], disks: [10GiB]}
vms:
  db: {node: node1, memory: 16MiB, disks: [64MiB], guest: {ledgers: [{every: 50ms, records: 2048}]}}
timeline:
  - {at: 1s, snapshot: db, as: one}
  - {at: 3s, snapshot: db, as: two}
  - {at: 5s, delete-snapshot: {vm: db, name: one}}
  - {at: 8s, apply-snapshot: {vm: db, name: two}, as: back}
end: {at: 12s}
expect:
  - db.io.failed == 0
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
  - back.outcome == succeeded
