# One VM was GIVEN and the other only SAVED. The source restored that, and the two took the LUN from each other.
name: the source crashes between the commit points of two VMs on one LUN
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
vms:
  a: {node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}}
  b: {node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}}
timeline:
  - {at: 1s, quick-migrate: {vm: a, to: node2}, as: ma}
  - {at: 1s, quick-migrate: {vm: b, to: node2}, as: mb}
  - {when: mb.step == disks, delay: 626171ns, fault: {machine: node1, crash: true, for: 500ms}}
end: {at: 15s}
expect:
  - a.io.failed == 0 and b.io.failed == 0
