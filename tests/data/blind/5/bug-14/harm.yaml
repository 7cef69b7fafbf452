networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
clusters:
  c: {nodes: n*}
vms:
  db: {node: n1, memory: 2MiB, cluster: c}
thresholds: {log-entries: 4}
timeline:
  - {at: 5s, move-vm: db}
  - {at: 8s, move-vm: db}
  - {at: 15s, fault: {machine: n*, crash: true, for: 2s}}
end: {at: 80s}
expect:
  - db.state == running
