networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clients: {share: {nics: [lan]}}
clusters: {office: {nodes: node*, failover: {domain-controllers: share}}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 10s, fault: {machine: node*, crash: true, for: 5s}}
end: {at: 2min}
expect: [db.state == running]
