networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
sans:
  array: {portals: [st], disks: [{size: 20GiB, model: flash, keeps: none}], luns: {a: 2GiB, b: 2GiB}}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 16MiB, place: array/a}]
    guest: {io: [{writes: 50%, start: 8MiB, span: 4MiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
timeline:
  - {at: 5s, fault: {disk: array/disk1, stuck: true, for: 50s}}
  - {at: 5.5s, live-migrate: {vm: db, to: n2}, as: m}
end: {at: 150s}
expect:
  - db.state == running and db.ledger.records > 200
