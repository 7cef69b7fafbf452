networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, failover: {start-wait: 30s}}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 10s, fault: {machine: node1, crash: true}}
  - {at: 10s, fault: {machine: [node2, node3], crash: true, for: 5s}}
end: {at: 3min}
expect: [db.state == running]
