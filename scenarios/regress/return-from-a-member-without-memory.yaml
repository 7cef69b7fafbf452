# The source kept its lease, so the cluster never failed its migration, and the return did not end.
# It has memory only for the moment in which the lease is renewed.
name: the source of a return never has memory for its part
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  n1..n2: {memory: 32MiB, nics: [lan]}
  n3: {memory: 64MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  db: {cluster: c, node: n2, memory: 256KiB}
timeline:
  - {at: 5s, drain: n2, as: out}
  - {at: 10018ms, every: 250ms, times: 1240, fault: {machine: n3, failed-allocations: 100%, for: 231ms}}
  - {at: 10s, return: out, as: home}
end: {when: home.end, at-most: 320s}
expect: [home.outcome == failed, home.duration < 302s, db.state == running, db.node == n3]
accept: [unstarted-fault/fault1]
