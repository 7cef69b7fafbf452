# S4: of 24 drives, hv3 and hv4 have 16. The pool goes down with these two, and with no other pair.
networks: {lan: 10Gbit/s}
vary:
  - {a: hv3, b: hv4, health: offline}
  - {a: hv1, b: hv2, health: degraded}
  - {a: hv1, b: hv3, health: degraded}
  - {a: hv2, b: hv4, health: degraded}
nodes:
  hv1..hv2: {memory: 1GiB, nics: [lan], disks: [8GiB, 8GiB, 8GiB, 8GiB]}
  hv3..hv4: {memory: 1GiB, nics: [lan], disks: [8GiB, 8GiB, 8GiB, 8GiB, 8GiB, 8GiB, 8GiB, 8GiB]}
clients:
  share: {nics: [lan]}
clusters:
  prod: {nodes: hv*, witness: share, pool: {disks: hv*/disk*, slab: 4MiB}, volumes: {V: {size: 1GiB, mirror: 3}}}
timeline:
  - {at: 5s, fault: {machine: $a, crash: true}}
  - {at: 5s, fault: {machine: $b, crash: true}}
end: {at: 6min}
expect:
  - prod.quorum and prod/V.health == $health
