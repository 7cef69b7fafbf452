# The node cannot say that it has lost its quorum, and is then shut down. The oracle `leases` took it to hold its lease.
name: a node waits for its store while its lease ends
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: static, heartbeat: {threshold: 3}, failover: {reboot-wait: 10s}}
vms:
  db:
    cluster: office
    node: node1
    memory: 1MiB
    failover: {priority: high, preferred-owners: [node1], failback: 3s}
  web1..web2:
    cluster: office
    node: node1..node2
    memory: 256KiB
    failover: {anti-affinity: web}
  test: {cluster: office, node: node2, memory: 1MiB, failover: {priority: low}}
accept: [added-faults]
timeline:
  - {at: 2s, drain: {node: node1, parallel: 1}, as: out}
  - {at: 4s, return: {drain: out}}
  - {at: 6s, shut-down: {machine: node2, for: 2s, vms: migrate}, outcome: failed}
  - {at: 11s, pause-node: node3}
  - {at: 12s, restart: web1}
  - {at: 13s, resume-node: node3}
  - {call: {machine: "node2", name: rt_store_put, in: "log_store_save", task: "cluster", object: "cluster/log/*", after: "cluster.applied"}, nth: 2, fault: {machine: node2, call-hangs: true, for: 35s}, as: fuzz1}
end: {at: 98s}
expect:
  - office.quorum
  - db.state == running
