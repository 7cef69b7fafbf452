# The leader and node3 do not find each other within the first lease, so node3 turns its VM off. That is no fault of the
# cluster.
name: a lossy leader before the first heartbeats
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office:
    nodes: node*
    version: 2008-r2
    heartbeat: {interval: 250ms, threshold: 5, cross-subnet-threshold: 8}
    isolation: 0s
vms:
  big3: {cluster: office, node: node3, memory: 18MiB}
seed: 532446
accept: [added-faults]
timeline:
- {at: 0s, fault: {link: node1/lan, loss: 30%, for: 2s}, as: fuzz1}
end: {at: 5s}
