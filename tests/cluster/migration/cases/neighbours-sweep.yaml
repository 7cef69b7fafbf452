# Whichever journal entry was the last before the crash, both VMs end at the node that has the LUN.
name: a node crashes at each step of the hand-over of two VMs on one LUN
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
vms:
  a: {node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}}
  b: {node: node1, memory: 1MiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}}
timeline:
  - {at: 1s, quick-migrate: {vm: a, to: node2}, as: ma}
  - {at: 1s, quick-migrate: {vm: b, to: node2}, as: mb}
  - {at: 10s, power: {machine: a, do: power-on}}
  - {at: 10s, power: {machine: b, do: power-on}}
end: {at: 15s}
expect:
  - a.io.failed == 0 and b.io.failed == 0 and a.state == running and b.state == running
vary: {node: [node1, node2]}
sweep: {fault: {machine: $node, crash: true, for: 500ms}, at: each record of migration.handover}
