name: a drained node keeps the first of two volumes
networks: {lan: 1Gbit/s, san1: 1Gbit/s, san2: 1Gbit/s}
sans:
  first: {portals: [san1], disks: [1GiB], luns: {vms: 128MiB}}
  second: {portals: [san2], disks: [1GiB], luns: {vms: 128MiB}}
nodes:
  n1..n3: {memory: 64MiB, nics: [lan, san1, san2]}
clusters:
  c: {nodes: n*, volumes: {A: {lun: first/vms, coordinator: n1}, B: {lun: second/vms, coordinator: n2}}}
timeline:
  - {at: 3s, fault: {link: [n2/san1, n3/san1], down: true}}
  - {at: 60s, drain: n1, as: leave}
end: {at: 150s}
expect:
  - leave.outcome == failed and c/A.coordinator == n1
