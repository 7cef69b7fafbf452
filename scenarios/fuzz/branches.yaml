# For `orrery fuzz`: a tree of snapshots branches, and is cut back.
name: snapshots are deleted with and without their descendants
hard-guests: true
ranges:
  format: [vhd, vhdx]
nodes:
  node1: {memory: 16MiB, disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 4MiB, as: $format}]
    guest: {io: [{writes: 70%, rate: 3/s, span: 64KiB, flush-every: 3}]}
timeline:
  - {at: 1s, snapshot: db, as: root, outcome: succeeded}
  - {at: 2s, snapshot: db, as: left, outcome: succeeded}
  - {at: 3s, snapshot: db, as: leaf, outcome: succeeded}
  - {at: 4s, apply-snapshot: {vm: db, name: root}, outcome: succeeded}
  - {at: 5s, snapshot: db, as: right, outcome: succeeded}
  - {at: 6s, delete-snapshot: {vm: db, name: left, subtree: true}, outcome: succeeded}
  - {at: 7s, apply-snapshot: {vm: db, name: leaf}, outcome: refused} # refused
  - {at: 8s, delete-snapshot: {vm: db, name: root}, outcome: succeeded}
  - {at: 9s, apply-snapshot: {vm: db, name: right}, outcome: succeeded}
end: {at: 11s}
expect: [db.state != paused]
