networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
sans:
  array: {portals: [st], disks: [{size: 20GiB, model: flash, keeps: none}], luns: {a: 2GiB, b: 2GiB}}
clusters:
  c: {nodes: n*, volumes: {V: array/a}}
vms:
  db: {cluster: c, node: n1, memory: 2MiB}
timeline:
  - {at: 3s, fault: {machine: array, crash: true}}
  - {at: 5s, fault: {machine: n1, crash: true}}
end: {at: 120s}
expect:
  - db.state == running
