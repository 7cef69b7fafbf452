# For `orrery fuzz`: each change of a disk meets writes that no flush has covered, and no reboot follows it.
name: a disk in use grows, is removed, comes back and moves
hard-guests: true
ranges:
  format: [vhd, vhdx]
nodes:
  node1: {memory: 16MiB, disks: [&flash {size: 1GiB, model: flash, lazy-cache: true}, *flash]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 4MiB, bus: scsi, as: $format}]
    guest: {io: [{writes: 70%, rate: 4/s, span: 256KiB, flush-every: 12}]}
timeline:
  - {at: 1s, resize-disk: {vm: db, disk: 1, size: 6MiB}, outcome: succeeded}
  - {at: 2500ms, remove-disk: {vm: db, disk: 1}, outcome: succeeded}
  - {at: 3s, add-disk: {vm: db, disk: 1}, outcome: succeeded}
  - {at: 4s, move-storage: {vm: db, to: node1/disk2}, outcome: succeeded}
end: {at: 5s}
expect: [db.state != paused]
