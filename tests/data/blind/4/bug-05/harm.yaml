networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
sans:
  array: {portals: [st], disks: [{size: 20GiB, model: flash, keeps: none}], luns: {a: 2GiB, b: 2GiB}}
clusters:
  c: {nodes: n*, volumes: {V: array/a}}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 16MiB, place: c/V, as: vhd}]
    guest: {io: [{writes: 50%, start: 8MiB, span: 4MiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
    cluster: c
timeline:
  - {at: 2s, every: 100ms, times: 300, pause-node: n3}
  - {at: 2.05s, every: 100ms, times: 300, resume-node: n3}
  - {at: 35s, fault: {machine: n*, crash: true, for: 2s}}
end: {at: 80s}
expect:
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0
