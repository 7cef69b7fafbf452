# The small VM was OWNED while the large one was still read. The source took that back, and the LUN with it.
name: the target crashes when it runs one of two VMs on one LUN
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
vms:
  a: {node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}}
  b: {node: node1, memory: 8MiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}}
timeline:
  - {at: 1s, quick-migrate: {vm: a, to: node2}, as: ma}
  - {at: 1s, quick-migrate: {vm: b, to: node2}, as: mb}
  - {when: ma.end, fault: {machine: node2, crash: true, for: 500ms}}
  - {at: 10s, power: {machine: a, do: power-on}}
end: {at: 15s}
expect:
  - a.io.failed == 0 and b.io.failed == 0
