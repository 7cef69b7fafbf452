# For `orrery fuzz`: a tree of snapshots branches, and is cut back.
name: snapshots are deleted with and without their descendants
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
  - {at: 1s, snapshot: db, as: root}
  - {at: 2s, snapshot: db, as: left}
  - {at: 3s, snapshot: db, as: leaf}
  - {at: 4s, apply-snapshot: {vm: db, name: root}}
  - {at: 5s, snapshot: db, as: right}
  - {at: 6s, delete-snapshot: {vm: db, name: left, subtree: true}}
  - {at: 7s, apply-snapshot: {vm: db, name: leaf}} # refused
  - {at: 8s, delete-snapshot: {vm: db, name: root}}
  - {at: 9s, apply-snapshot: {vm: db, name: right}}
end: {at: 11s}
expect: [db.state != paused]
