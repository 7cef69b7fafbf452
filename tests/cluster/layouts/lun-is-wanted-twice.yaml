# Both orders wait behind other migrations, so no inventory knows that they meet.
name: two VMs take their disks to one LUN, on different nodes
vary:
  later: [0s, 100us, 300us, 1ms, 3ms, 20ms, 2s, 5s]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {own: 256MiB}}
nodes:
  node1..node4: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  slow1..slow2: {node: node1..node2, memory: 16MiB}
  db1..db2:
    node: node1..node2
    memory: 128KiB
    disks: [1MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 1s, live-migrate: {vm: slow1, to: node3, policy: {bandwidth: 20Mbit/s}}, as: ahead}
  - {when: ahead.start, delay: $later, live-migrate: {vm: slow2, to: node4, policy: {bandwidth: 20Mbit/s}}}
  - {at: 6100ms, live-migrate: {vm: db1, to: node3, storage: array/own}, as: first}
  - {at: 6100ms, live-migrate: {vm: db2, to: node4, storage: array/own}, as: second}
end: {at: 30s}
expect:
  - (first.outcome == succeeded and second.outcome == refused) or (first.outcome == refused and second.outcome == succeeded)
  - each(db*.io.failed == 0)
accept: [failed-order/second]
