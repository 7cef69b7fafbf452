networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 10s, power: {machine: db, do: crash}}
  - {at: 20s, power: {machine: db, do: crash}}
end: {at: 1min}
expect: [db.node != node1]
