# The start overtook the change of the same instant.
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: n1, memory: 16MiB, disks: [1MiB], dynamic-memory: {maximum: 32MiB}}
timeline:
  - {at: 5s, power: {machine: db, do: power-off}, as: o0}
  - {at: 10s, set-memory: {vm: db, maximum: 20MiB}, as: o1}
  - {at: 10s, power: {machine: db, do: power-on}, as: o2}
end: {at: 120s}
expect: [each(o*.cause) == none]
