networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  app: {cluster: office, memory: 1MiB, failover: {restart-period: 5s, period: 5s, threshold: 1}}
timeline:
  - {at: 10s, every: 10s, times: 5, power: {machine: app, do: crash}}
end: {at: 70s}
expect: [app.state == running]
