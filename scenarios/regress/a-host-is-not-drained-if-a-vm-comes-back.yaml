# An administrator moves the first VM back while the drain still moves the last one.
name: a host is not drained if a vm comes back
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 128MiB, nics: [lan]}
vms:
  vm1..vm3: {node: node1, memory: 32MiB}
timeline:
- {at: 1s, drain: {node: node1, parallel: 1}, as: empty}
- {when: empty-vm1.end, live-migrate: {vm: vm1, to: node1}}
end: {at: 5s}
expect:
- vm1.node == node1
- empty.outcome == failed
- empty.moved == 2
- empty.failed == 1
