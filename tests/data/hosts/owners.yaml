name: preferred owners outlast a reboot of the whole cluster
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 64MiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms:
  db: {cluster: c, node: n1, memory: 1MiB}
timeline:
  - {at: 0s, prefer: {vm: db, owners: [n3]}, as: owners}
  - {at: 10s, shut-down: {machine: c, for: 1s}}
  - {at: 60s, drain: n1}
end: {at: 70s}
expect: [owners.outcome == succeeded, db.node == n3]
