networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
clusters:
  c: {nodes: n*, pool: n*/disk*, volumes: {V: {size: 1GiB, mirror: 2}}}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 16MiB, place: c/V}]
    guest: {io: [{writes: 50%, start: 8MiB, span: 4MiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
    cluster: c
timeline:
  - {at: 3s, fault: {machine: n2, crash: true, for: 15s}}
  - {at: 40s, fault: {machine: n3, crash: true, for: 15s}}
  - {at: 75s, fault: {machine: n1, crash: true}}
end: {at: 100s}
expect:
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0
