networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, failover: {priority: low}}
timeline:
  - {at: 10s, fault: {machine: node1, crash: true}}
end: {at: 1min}
expect: [db.state == running]
