name: a member crashes while the others store its order for power
networks: {lan: 1Gbit/s}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  db: {cluster: c, node: n2, memory: 256KiB}
timeline:
  - {at: 2s, fault: {machine: [n1, n3], freeze: true, for: 1s}}
  - {at: 2200ms, power: {machine: db, do: power-off}, as: order}
  - {at: 2600ms, fault: {machine: n2, crash: true}}
end: {when: order.end, at-most: 2min}
expect: [order.outcome == succeeded]
