networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, on-shutdown: wait, failover: {reboot-wait: 30s}}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 10s, shut-down: {machine: node1}}
end: {at: 3min}
expect: [db.state == running]
