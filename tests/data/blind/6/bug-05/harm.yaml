networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  app: {cluster: office, node: node3, memory: 1MiB}
timeline:
  - {at: 10s, fault: {link: node3/lan, down: true}}
  - {at: 10.2s, evict: node3}
end: {at: 30s}
expect:
  - app.state == running
  - never: app.failovers > 0 and node3.quorum
