networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*, failover: {reboot-wait: 20s}}}
vms:
  app: {cluster: office, node: node2, memory: 1MiB}
timeline:
  - {at: 10s, shut-down: {machine: node2, vms: wait}}
end: {at: 90s}
expect: [app.state == running]
