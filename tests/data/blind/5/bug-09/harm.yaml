networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: 256MiB, b: 256MiB}}
clusters:
  c: {nodes: n*, volumes: {v: {lun: array/a, coordinator: n2}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: c/v}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}, cluster: c}
timeline:
  - {at: 5s, put-file: {volume: c/v, path: x, size: 1MiB}}
  - {at: 7s, delete-file: {volume: c/v, path: x}}
  - {at: 10s, put-file: {volume: c/v, path: z, size: 1MiB}, as: o}
  - {at: 15s, fault: {machine: n1, crash: true}}
end: {at: 70s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.io.failed == 0
  - o.outcome == succeeded
