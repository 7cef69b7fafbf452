# The host loses power in the instant in which its drain announces a migration. That migration has to end too.
name: a host crashes as it announces a move
nodes:
  a1: {memory: 16MiB, disks: [{size: 8GiB, model: nvme, lazy-cache: true}], version: 2025}
  a2: {memory: 16MiB, version: 2025}
vms:
  vm2:
    node: a1
    memory: 1164KiB
    disks: [{size: 2MiB, as: fixed-vhdx, bus: scsi, place: local, used: 68KiB}]
    starts-with-node: true
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: a1, parallel: 1}, as: fuzz1, outcome: failed}
- {when: fuzz1.end, return: fuzz1, as: fuzz1-undo}
- {at: 1s, remove-disk: {vm: vm2}, as: fuzz3, outcome: failed}
- {call: {machine: "a1", name: rt_wait, in: "orders_wait", task: "order", after: "order.taken"}, fault: {machine: a1, crash: true, for: 1s}, as: fuzz4}
end: {at: 50s}
expect:
- fuzz1-vm2.end <= fuzz1.end
