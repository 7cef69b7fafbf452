name: saved-mark-outlives-boot
nodes:
  node1: {memory: 1GiB, disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 1MiB
    stop-action: save
    disks: [32MiB]
    guest: {ledgers: [{batch: 4, every: 100ms}]}
timeline:
  - {at: 2s, shut-down: {machine: node1, for: 2s}}
  - {call: {machine: node1, name: rt_store_remove, object: vms/saved/*}, fault: {machine: node1, call-fails: true, for: 100ms}}
  - {at: 8s, power: {machine: db, do: power-on}}
  - {at: 12s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 15s, power: {machine: db, do: power-on}}
  - {at: 17s, power: {machine: db, do: reboot}}
end: {at: 19s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
