nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [4MiB]
    guest: {ledgers: [{records: 256, batch: 1, every: 200ms}]}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}, as: snap}
  - {call: {machine: node1, name: rt_disk_submit, after: snapshot.step commit}, fault: {machine: node1, call-fails: true, for: 1ms}}
end: {at: 30s}
expect: [snap.outcome == failed, db.ledger.records > 100]
