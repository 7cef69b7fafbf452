# The member that got the drain dropped it, and no other was asked.
name: a member has no memory just when its drain is ordered
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  v1..v4: {cluster: c, node: n2, memory: 1MiB}
timeline:
  - {at: 4999ms, fault: {machine: n2, failed-allocations: 100%, for: 2ms}}
  - {at: 5s, drain: n2, as: empty}
end: {at: 15s}
expect: [empty.outcome == succeeded, empty.moved == 4, n2.paused]
