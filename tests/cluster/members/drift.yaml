# A node is cut off, and at the same moment its clock begins to run slow. docs/internals/safety.md has the
# figures; tests/scripts/cluster-scenarios.sh sets the values on either side of each.
name: clock drift that begins at a partition
vary: {version: [2008-r2], drift: [-170000ppm]}
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*, version: $version}}
vms: {db: {cluster: office, node: node2, memory: 1MiB}}
timeline:
  - {at: 10010ms, fault: {link: node2/lan, down: true}}
  - {at: 10010ms, fault: {machine: node2, clock-drift: $drift}}
end: {at: 5min}
expect: [db.failovers == 1]
