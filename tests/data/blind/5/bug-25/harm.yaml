networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
clusters:
  c: {nodes: n*, failover: {reboot-wait: 20s}}
vms:
  db: {node: n1, memory: 2MiB, cluster: c}
timeline:
  - {at: 8s, shut-down: {machine: n1, vms: wait}}
end: {at: 120s}
expect:
  - db.state == running
