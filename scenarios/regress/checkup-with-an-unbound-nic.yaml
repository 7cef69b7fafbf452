# A NIC stays unbound, because its node was off when it was to be bound again. The checkup demanded a
# migration over it.
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 128MiB, nics: [lan]}
vms:
  web: {node: node1, memory: 4MiB, starts-with-node: true}
accept: [added-faults]
timeline:
- {at: 1s, unbind: {link: node1/lan, use: host}, as: fuzz1}
- {when: fuzz1.end, bind: {link: node1/lan, use: host}, as: fuzz1-undo, outcome: refused}
- {at: 1s, fault: {machine: node1, crash: true, for: 1s}, as: fuzz4}
- {at: 1s, checkup: {}, as: last-look1}
end: {at: 100s}
expect: [last-look1.outcome == succeeded]
