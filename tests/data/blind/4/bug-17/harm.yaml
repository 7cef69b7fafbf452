networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
clusters:
  c: {nodes: n*, pool: n*/disk*, volumes: {V: {size: 1GiB, mirror: 2}}}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 900MiB, place: c/V}]
    guest: {io: [{writes: 100%, start: 8MiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
    cluster: c
timeline:
  - {at: 5s, replace-disk: n2/disk1}
  - {at: 5.01s, fault: {disk: [n1/disk1, n3/disk1], start: 16MiB, read-errors: 100%, for: 15s}}
end: {at: 50s}
expect:
  - db.ledger.missing == 0
