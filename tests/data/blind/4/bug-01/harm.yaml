networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 16MiB, as: vhd}]
    guest: {io: [{writes: 50%, start: 8MiB, span: 4MiB, rate: 6/min}], ledgers: [{every: 20s, records: 512}]}
    replica: {to: n2, points: 4}
timeline:
  - {at: 200min, fault: {machine: n1, crash: true}}
  - {at: 201min, fail-over: {vm: db, how: unplanned, point: 3}}
end: {at: 220min}
expect:
  - db.state == running
