networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, quarantine: {threshold: 1, duration: 30s}}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, failover: {possible-owners: [node1]}}
timeline:
  - {at: 10s, fault: {machine: node1, crash: true, for: 15s}}
end: {at: 3min}
expect: [db.state == running]
