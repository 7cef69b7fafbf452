# For `orrery fuzz`: orders about the hosts of a cluster, and the rules by which it places VMs.
name: hosts are drained, rebooted and paused
hard-guests: true
ranges:
  count: 3..4
  memory: [16MiB, 6MiB]
  vms: [migrate, fail-over, wait]
  quorum: [static, dynamic]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node$count: {memory: $memory, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: $quorum, heartbeat: {threshold: 3}, failover: {reboot-wait: 10s}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, failover: {priority: high, preferred-owners: [node1], failback: 3s}}
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB, failover: {anti-affinity: web}}
  test: {cluster: office, node: node2, memory: 1MiB, failover: {priority: low}}
timeline:
  - {at: 2s, drain: {node: node1, parallel: 1}, as: out, outcome: succeeded}
  - {at: 4s, return: {drain: out}, outcome: succeeded}
  - {at: 6s, shut-down: {machine: node2, for: 2s, vms: $vms}, outcome: succeeded}
  - {at: 11s, pause-node: node3, outcome: succeeded}
  - {at: 12s, restart: web1, outcome: succeeded}
  - {at: 13s, resume-node: node3, outcome: succeeded}
end: {at: 15s}
expect: [office.quorum, db.state == running]
