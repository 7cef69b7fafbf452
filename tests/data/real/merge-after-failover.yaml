# The node that has the order has rebooted, so its own records do not say which site is the primary.
name: a snapshot is deleted at the replica's site, whose node has rebooted since the failover
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 64MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 64MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 1MiB
    starts-with-node: true
    disks: [32MiB]
    guest: {ledgers: [{records: 2048, batch: 64, every: 20ms}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 200ms, fail-over: {vm: db, how: planned, reverse: false}, as: over}
  - {when: over.end, delay: 200ms, fault: {machine: branch, crash: true, for: 100ms}, as: crash}
  - {when: crash.end, delay: 500ms, snapshot: {vm: db, memory: false}, as: snap}
  - {when: snap.end, delay: 1s, delete-snapshot: db, as: del}
end: {at: 4s}
expect: [del.outcome == succeeded, db.snapshots.merged > 0MiB, del.duration >= db.snapshots.merge-time]
