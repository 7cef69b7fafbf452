# The oracle liveness expected a VM to run that had crashed just before the commit point.
name: live migrations of a PC guest
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {cpu: intel/broadwell, memory: 256MiB, nics: [lan]}
vms:
  pc: {node: node1, memory: 2MiB}
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: pc, to: node2}, as: move}
- {when: move.step == disks, power: {machine: pc, do: crash}, as: fuzz1}
- {when: fuzz1.end, power: {machine: pc, do: power-on}, as: fuzz1-undo, outcome: failed}
end: {at: 20s}
