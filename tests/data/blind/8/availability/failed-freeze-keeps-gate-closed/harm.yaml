nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [16MiB], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}}
  - {call: {machine: node1, name: rt_disk_submit, after: snapshot.step commit}, nth: 1, fault: {machine: node1, call-fails: true, for: 1ms}}
end: {at: 40s}
expect: [db.ledger.records > 100]
