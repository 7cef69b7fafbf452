networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1TiB]}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 300GiB, as: fixed-vhdx}]
    guest: {io: [{writes: 50%, start: 8MiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
timeline:
  - {at: 3s, power: {machine: db, do: reboot}}
end: {at: 5s}
expect:
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0
