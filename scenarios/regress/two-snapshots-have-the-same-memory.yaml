# The guest is paused at the instant at which the first snapshot lets it go on. So both have one time on the guest's clock.
name: two snapshots have the same memory
nodes:
  node1: {memory: 16MiB, disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
vms:
  db: {node: node1, memory: 128KiB, starts-with-node: true, disks: [{size: 4MiB, as: vhd}]}
accept: [added-faults]
timeline:
- {at: 1s, snapshot: db, as: root}
- {at: 2s, snapshot: db, as: left}
- {at: 4s, apply-snapshot: {vm: db, name: root}}
- {call: {machine: "node1", name: rt_alloc, in: "ext4_alloc", task: "order", after: "snapshot.step commit"}, power: {machine: db, do: pause}, as: fuzz1}
- {when: fuzz1.end, delay: 1s, power: {machine: db, do: resume}, as: fuzz1-undo}
end: {at: 5s}
