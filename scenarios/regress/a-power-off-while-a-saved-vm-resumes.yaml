# The resume fails because the VM is gone. That must not count as a damaged state, after which it would boot.
name: a power-off while a saved vm resumes
nodes:
  node1: {memory: 16MiB, disks: [{size: 256MiB, model: flash, lazy-cache: true}]}
vms:
  db: {node: node1, memory: 128KiB, stop-action: save, starts-with-node: true}
policy: {redirtied: skip, look-every: 4}
accept: [added-faults]
timeline:
- {at: 1s, shut-down: {machine: node1, for: 1s}}
- {call: {machine: "node1", name: rt_vm_disks_acquire, in: "read_state", task: "vm-order"}, power: {machine: db, do: power-off}, as: fuzz4}
- {when: fuzz4.start, delay: 50ms, power: {machine: db, do: power-on}, as: fuzz4-undo}
end: {at: 5s}
