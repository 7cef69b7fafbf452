# A world with the keys that Orrery writes itself: an assumption of an import, and what a finding states.
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: node1, memory: 1MiB}}
assumptions:
  host-cpu: {guess: the processors of hosts, affects: moves}
timeline: [{at: 1s, live-migrate: {vm: web, to: node2}}]
finding: {failure: it, neighbours: 4, failed: 2, fixed-neighbours: 1}
