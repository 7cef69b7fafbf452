# The order failed in doubt, although nothing was due.
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {l: 256MiB}}}
nodes: {n1..n3: {memory: 64MiB, nics: [lan]}}
clusters: {c: {nodes: n*, volumes: {v: {lun: array/l, coordinator: n1}}}}
vms:
  db: {cluster: c, node: n2, memory: 1MiB, disks: [{size: 1MiB, place: c/v}]}
timeline:
  - {at: 5s, redirect: {volume: c/v, for: 20min}, as: o0}
  - {at: 6s, fault: {machine: [n2,n3], crash: true, for: 8min}, as: o1}
end: {at: 22min}
report: [c/v.state]
expect: [o0.outcome == succeeded]
