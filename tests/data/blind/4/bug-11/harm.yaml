networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 16MiB, as: vhd}]
    guest: {io: [{writes: 50%, start: 16320KiB, span: 64KiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
timeline:
  - {at: 1s, snapshot: db}
  - {at: 5s, delete-snapshot: db}
  - {at: 8s, snapshot: db}
  - {at: 12s, delete-snapshot: db}
end: {at: 16s}
expect:
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0
