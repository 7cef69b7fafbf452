networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  app: {cluster: office, node: node3, memory: 1MiB, failover: {possible-owners: [node3]}}
timeline:
  - {at: 5s, patch: {cluster: office, reboot: 5s}, as: night}
end: {when: night.end, at-most: 30min}
expect: [night.patched == 2, night.outcome == failed]
