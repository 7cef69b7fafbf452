networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan]}}
sans: {array: {portals: [lan], disks: [1GiB], luns: {w: 16MiB}}}
clusters: {office: {nodes: node*, witness: array/w}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 10s, fault: {machine: node2, crash: true, for: 40s}}
  - {at: 40s, fault: {machine: node1, crash: true}}
end: {at: 3min}
expect: [db.state == running]
