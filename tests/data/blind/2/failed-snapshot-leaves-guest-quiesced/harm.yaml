name: failed snapshot leaves guest quiesced
nodes:
  node1: {memory: 1GiB, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}, {size: 4GiB, model: flash, keeps: none, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, as: vhd}]
    guest: {ledgers: [{every: 100ms}]}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}, as: s}
  - {call: {machine: node1, name: rt_disk_submit, after: snapshot.step commit, object: write}, fault: {machine: node1, call-fails: true, for: 1ms}}
end: {at: 2min}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0, db.ledger.records > 8000]
