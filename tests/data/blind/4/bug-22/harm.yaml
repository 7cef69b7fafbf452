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
  - {at: 3s, fault: {machine: n*, store-latency: 300ms, for: 3s}}
  - {at: 3.1s, power: {machine: db, do: power-off}}
  - {at: 3.2s, power: {machine: db, do: power-on}}
end: {at: 30s}
expect:
  - db.state == running
