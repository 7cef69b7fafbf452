networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
clusters:
  c: {nodes: n*}
vms:
  db: {node: n1, memory: 2MiB, cluster: c}
timeline:
  - {at: 5s, patch: {cluster: c, nodes: [n1], reboot: 10s}}
  - {at: 80s, patch: {cluster: c, nodes: [n1], reboot: 10s}, as: o}
end: {at: 160s}
expect:
  - db.state == running
  - o.outcome == succeeded
  - {within: 60s, after: o.start, holds: n1.state != running}
