# The target tried again from the start, but an instance takes its state only once. The VM never ran.
name: the target of a quick migration has read the VM, and then fails to take its disks
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [1GiB], luns: {own: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, san]}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 2MiB, place: array/own}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 1s, quick-migrate: {vm: db, to: node2}, as: move}
  - {call: {machine: node2, name: rt_vm_disks_acquire}, fault: {machine: node2, call-fails: true, for: 1ms}}
end: {at: 15s}
expect: [move.outcome == succeeded, db.node == node2, db.state == running, db.ledger.missing == 0]
