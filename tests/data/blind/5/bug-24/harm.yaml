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
  - {at: 10s, fault: {machine: array, crash: true, for: 30s}}
  - {at: 10s, fault: {machine: n3, crash: true, for: 15s}}
  - {at: 90s, fault: {machine: array, crash: true, for: 30s}}
  - {at: 90s, fault: {machine: n1, crash: true}}
end: {at: 260s}
expect:
  - db.state == running
  - db.node != n1
