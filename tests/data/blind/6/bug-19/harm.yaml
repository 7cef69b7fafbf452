nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    stop-action: save
    disks: [4MiB]
    guest: {ledgers: [{records: 256, batch: 1, every: 200ms}]}
timeline:
  - {at: 2s, shut-down: {machine: node1, for: 1s}}
  - {call: {machine: node1, name: rt_store_remove, object: "vms/saved/*"}, fault: {machine: node1, call-fails: true, for: 1ms}}
  - {at: 8s, power: {machine: db, do: power-on}}
  - {at: 14s, power: {machine: node1, do: reboot}}
  - {at: 16s, power: {machine: db, do: power-on}}
  - {at: 18s, restart: db}
end: {at: 20s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
