# For `orrery fuzz`: a node stays away until the cluster has waited long enough, and is patched twice afterwards.
name: a cluster gives up waiting, and does things a second time
hard-guests: true
ranges:
  vms: [wait, migrate]
networks: {lan: 100Mbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {interval: 2s, threshold: 3}, failover: {reboot-wait: 5s}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB, failover: {preferred-owners: [node2], failback: 3s}}
timeline:
  - {at: 3s, shut-down: {machine: node2, for: 70s, vms: $vms}, outcome: succeeded}
  - {at: 80s, every: 10s, times: 2, patch: {cluster: office, reboot: 1s, rejoin: 20s, wait: 10s}, outcome: succeeded}
end: {at: 98s}
expect: [office.quorum, db.state != paused]
