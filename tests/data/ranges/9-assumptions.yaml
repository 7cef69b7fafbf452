# A world with an assumption, as an import writes one.
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: node1, memory: 1MiB}}
assumptions:
  host-cpu: {guess: the processors of hosts, affects: moves}
timeline: [{at: 1s, live-migrate: {vm: web, to: node2}}]
