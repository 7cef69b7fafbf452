# node3 is reclaiming memory for a VM that the balancer sends, so it rightly refuses a second one.
name: a move of the balancer comes first
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, balance: {above: 1%, gain: 1%, every: 5s, cool-down: 60s}}
vms:
  web1..web4:
    cluster: office
    memory: 4MiB
    dynamic-memory: {minimum: 1MiB, maximum: 16MiB, buffer: 500%}
    guest:
      demand: {size: 512KiB, phases: [{every: 14s, for: 7s, size: 3MiB}]}
      balloon: {after: 2s, rate: 4MiB/s}
    state-file: always
thresholds: {log-entries: 4}
accept: [added-faults]
timeline:
- {at: 20s, live-migrate: {vm: web1, to: node3}, as: move, outcome: failed}
- {call: {machine: "node3", name: rt_store_put, in: "save_snapshot", task: "cluster", object: "cluster/base", after: "cluster.applied"}, nth: 4, fault: {machine: node3, crash: true, for: 10s}, as: fuzz1}
- {at: 72s, live-migrate: {vm: web1, to: node3}, as: fuzz2, outcome: refused}
end: {at: 100s}
expect:
- web3.node == node3
- web1.node == node1
