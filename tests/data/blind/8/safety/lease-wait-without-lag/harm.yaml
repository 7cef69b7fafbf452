networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 5s, fault: {machine: node1, clock-drift: -400000ppm}}
  - {at: 21s, fault: {link: node1/lan, down: true}}
end: {at: 60s}
expect: [db.state == running]
