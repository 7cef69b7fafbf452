networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, isolation: 60s, clock-error: 50000ppm}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 1s, fault: {machine: node1, clock-drift: -45000ppm}}
  - {at: 21s, fault: {link: node1/lan, down: true}}
end: {at: 2min}
expect: [db.state == running]
