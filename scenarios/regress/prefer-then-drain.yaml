# The drain was planned before the change of the same instant.
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: n1, memory: 16MiB, dynamic-memory: {maximum: 32MiB}, cluster: c}
clusters: {c: {nodes: n*}}
timeline:
  - {at: 5s, prefer: {vm: db, owners: [n3]}, as: o0}
  - {at: 5s, drain: n1, as: o1}
end: {at: 120s}
expect: [db.node == n3]
