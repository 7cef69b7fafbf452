# For `orrery fuzz`: a guest keeps failing and a node is lost, so that faults meet restarts, retries and preemption.
name: a cluster restarts, moves and preempts its VMs
hard-guests: true
ranges:
  memory: [4MiB, 16MiB]
  isolation: [0s, 3s]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: $memory, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, isolation: $isolation}
vms:
  db: {cluster: office, node: node1, memory: 1536KiB, failover: {priority: high, boot-time: 1s}}
  web: {cluster: office, node: node2, memory: 128KiB, failover: {start-after: db, threshold: 1, retry-after: 3s}}
  test1..test2: {cluster: office, node: node2..node3, memory: 1536KiB, failover: {priority: low}}
timeline:
  - {at: 1s, every: 1s, times: 4, power: {machine: web, do: crash}, outcome: succeeded}
  - {at: 6s, fault: {machine: node1, crash: true, for: 9s}}
end: {at: 18s}
expect: [office.quorum, db.state == running, web.state == running]
accept: [still-down/test2]
