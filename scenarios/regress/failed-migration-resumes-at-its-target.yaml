# The source lost power during a hand-over that the cluster then completed, and the checkup demanded the VM on the source.
name: a migration fails with its source, and the VM resumes at the target
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node4:
    memory: 16MiB
    nics: [lan]
    reserve: {size: 64KiB}
clusters:
  office:
    nodes: node*
    quorum: dynamic
    heartbeat: {threshold: 3}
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
    failover: {anti-affinity: web, priority: high}
  bystander: {cluster: "office", memory: 128KiB, stop-action: shut-down, failover: {priority: high}}
thresholds:
  log-entries: 8
  batch-transactions: 2
  array-commands: 2
  unflushed-writes: 8
  export-piece: 256KiB
  replica-buffer: 16KiB
  recovery-point: 10s
  step-blocks: 2
  log-message: 256B
  move-rest: 2
accept: [added-faults]
timeline:
- {at: 2s, drain: {node: node1, parallel: 1, over: ["lan"]}, as: out}
- {at: 4s, return: {drain: out}}
- {call: {machine: "node4", name: rt_store_put, in: "log_store_save", task: "cluster", object: "cluster/log/*", after: "cluster.applied"}, nth: 25, fault: {machine: node4, crash: true, for: 1s}, as: fuzz1}
- {at: 8580ms, checkup: {new-order: false}, as: last-look1}
end: {when: last-look1.end, at-most: 30min}
