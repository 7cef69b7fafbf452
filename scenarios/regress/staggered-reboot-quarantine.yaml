# The slowest node was put in quarantine.
name: a whole cluster loses power twice, and one node is slower to come back
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quarantine: {threshold: 2}}
vary: {gone: [1100ms, 10s]}
timeline:
  - {at: 5s, every: 40s, times: 2, fault: {machine: [node1, node2], crash: true, for: 1s}}
  - {at: 5s, every: 40s, times: 2, fault: {machine: node3, crash: true, for: $gone}}
end: {at: 90s}
expect: [node3.membership == up]
