# The prediction for pacemaker.yaml: how long a VM without disks or boot time is away after a power cut.
# Five heartbeat intervals equal corosync's token and consensus timeouts together, which are 2.2 s and 6.6 s.
# The cells cover the loss of the leader and of the other node, and two phases of the heartbeat.
# Predicted before Pacemaker ran: 2.49 to 3.41 s, and 7.07 to 9.99 s. A measurement within its range is inside.
name: the failover time of Orrery's cluster at Pacemaker's timers
vary: {interval: [440ms, 1320ms], victim: [node1, node2], at: [20s, 20.7s]}
networks: {lan: {rate: 1Gbit/s, delay: 100us}}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  pair: {nodes: node*, witness: share, heartbeat: {interval: $interval, threshold: 5}}
vms:
  web: {cluster: pair, node: $victim, memory: 1MiB}
timeline:
  - {at: $at, power: {machine: $victim, do: crash}}
end: {at: 60s}
report: [web.away]
expect: [web.state == running]
