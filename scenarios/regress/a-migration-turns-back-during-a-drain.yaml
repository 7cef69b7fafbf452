# The source has given web away when the drain begins, and takes it back before the drain ends. The node is not empty.
name: a migration turns back during a drain
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 128MiB, nics: [lan]}
vms:
  db: {node: node1, memory: 8MiB, starts-with-node: true}
  web: {node: node1, memory: 4MiB, starts-with-node: true}
accept: [added-faults]
timeline:
- {at: 11s, live-migrate: {vm: web, to: node2}, outcome: failed}
- {when: live-migrate1.step == resume, fault: {machine: node2, freeze: true, for: 2s}, as: fuzz2}
- {when: live-migrate1.step == resume, delay: 2s, fault: {machine: node2, reboot: true, for: 1ms}, as: fuzz4}
- {at: 13s, drain: {node: node1}, as: fuzz5}
- {when: fuzz5.end, return: fuzz5, as: fuzz5-undo}
end: {at: 20s}
expect:
- fuzz5.outcome == failed
- web.node == node1
