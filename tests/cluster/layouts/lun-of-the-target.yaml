# The target has the LUN already, and keeps it.
name: a VM migrates with its disk to a LUN that another VM uses at the target
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: {size: 256MiB, mount-time: 10ms}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
vms:
  a: {node: node1, memory: 128KiB, disks: [2MiB], guest: {ledgers: [{records: 64, batch: 1, every: 100ms}]}}
  b: {node: node2, memory: 128KiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 20ms}]}}
timeline:
  - {at: 1s, live-migrate: {vm: a, to: node2, storage: array/one}, as: move}
end: {at: 3s}
expect:
  - move.outcome == succeeded and a.io.failed == 0 and b.io.failed == 0
