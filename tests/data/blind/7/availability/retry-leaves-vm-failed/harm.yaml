networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, failover: {restarts: 0, threshold: 0, retry-after: 30s}}
timeline:
  - {at: 10s, power: {machine: db, do: crash}}
end: {at: 3min}
expect: [db.state == running]
