# `prefer` and `set-memory` succeeded while all nodes were off.
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 4GiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms:
  db: {cluster: c, node: n1, memory: 64MiB, dynamic-memory: {maximum: 128MiB}}
timeline:
  - {at: 10s, fault: {machine: [n1, n2, n3], crash: true}}
  - {at: 20s, prefer: {vm: db, owners: [n3]}, as: owners, outcome: refused}
  - {at: 21s, set-memory: {vm: db, maximum: 256MiB}, as: grow, outcome: refused}
  - {at: 22s, pause-node: n2, as: control, outcome: refused}
end: {at: 8min}
expect: [control.outcome != succeeded, owners.outcome != succeeded, grow.outcome != succeeded]
accept: [still-down/db]
