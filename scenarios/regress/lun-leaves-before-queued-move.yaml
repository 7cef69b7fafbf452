# The target took the LUN back from the node that the other VM had gone to.
name: a VM leaves with its LUN while a migration to that LUN is queued
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {own: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  x: {node: node1, memory: 2MiB}
  a: {node: node1, memory: 128KiB, disks: [{size: 1MiB}]}
  b:
    node: node2
    memory: 128KiB
    disks: [{size: 1MiB, place: array/own}]
    guest: {ledgers: [{records: 64, batch: 1, every: 200ms}]}
timeline:
  - {at: 1900ms, live-migrate: {vm: x, to: node2, policy: {bandwidth: 10Mbit/s}}}
  - {at: 2s, live-migrate: {vm: a, to: node2, storage: array/own}, as: first}
  - {at: 2002ms, live-migrate: {vm: b, to: node3}, as: second}
end: {at: 10s}
expect:
  - first.outcome == refused and second.outcome == succeeded and b.io.failed == 0
