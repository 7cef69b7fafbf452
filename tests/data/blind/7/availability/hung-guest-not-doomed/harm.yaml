networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, failover: {heartbeat-timeout: 10s}}
timeline:
  - {at: 10s, fault: {machine: db, freeze: true}}
end: {at: 2min}
expect: [db.state == running]
