nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [16MiB], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
timeline:
  - {at: 1.1s, snapshot: db, as: snap}
  - {call: {machine: node1, name: rt_disk_submit, after: snapshot.step save memory}, nth: 1, fault: {machine: node1, call-fails: true, for: 1ms}}
end: {at: 10s}
expect: [snap.outcome == failed]
