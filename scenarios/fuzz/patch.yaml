# For `orrery fuzz`: a cluster patches its nodes in turn, and starts VMs that depend on each other.
name: a patch night
hard-guests: true
ranges:
  count: [3, 4, 2]
  quorum: [static, dynamic]
  max-failed: [0, 2]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node$count: {memory: 32MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, quorum: $quorum, reboot: 1s}
vms:
  dc: {cluster: office, node: node1, memory: 128KiB, nics: [lan], failover: {boot-time: 1s}}
  db: {cluster: office, node: node2, memory: 256KiB, nics: [lan], failover: {start-after: dc, retry-after: 10s}}
  web: {cluster: office, node: node1, memory: 128KiB, failover: {priority: low}}
timeline:
  - {at: 2s, patch: {cluster: office, rejoin: 20s, wait: 10s, max-failed: $max-failed}, outcome: succeeded}
end: {at: 8s}
expect: [office.quorum, db.state != paused]
