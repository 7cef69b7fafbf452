networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
clients: {share: {nics: [lan]}}
clusters: {office: {nodes: node*, quorum: dynamic, witness: share, loses-ties: node2}}
vms:
  app: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 10s, fault: {machine: share, crash: true}}
  - {at: 40s, fault: {machine: node2, crash: true}}
end: {at: 70s}
expect: [app.state == running, office.quorum]
