# A node boots with an order in its store, and the first read of it fails. The order was removed, and never ended.
name: a node cannot read a stored order at first
nodes:
  node1: {memory: 64MiB, disks: [{size: 256MiB, model: sas-7200, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 4MiB, as: vhd}]
    guest: {ledgers: [{batch: 2, every: 1s, records: 64}]}
seed: 201330
accept: [added-faults]
timeline:
  - {at: 1s, every: 3s, times: 3, snapshot: db, as: hourly, outcome: any}
  - {at: 6s, apply-snapshot: db, outcome: failed}
  - {at: 9s, delete-snapshot: {vm: db, name: hourly-1}}
  - {call: {machine: "node1", name: rt_vm_resume, in: "vms_run", task: "order", after: "snapshot.step resume"}, nth: 1, fault: {machine: node1, crash: true, for: 1s}, as: fuzz1}
  - {call: {machine: "node1", name: rt_store_get, in: "read_stored", task: "orders-recall", object: "order/*"}, nth: 1, fault: {machine: node1, call-fails: true, for: 1ms}, as: fuzz2}
  - {at: 7910ms, fault: {machine: node1, reboot: true, for: 1ms}, as: fuzz3}
  - {when: fuzz3.end, delay: 12690ms, power: {machine: db, do: power-on}, as: fuzz3-undo}
end: {at: 81s}
expect:
  - db.state != paused
