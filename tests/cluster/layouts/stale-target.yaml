# The source gives up, and a later order takes the disk to the same place. When the target wakes,
# it must neither change the disk nor take its LUN, even if nobody uses that any more.
name: the target of a migration hangs at each frame of filling a LUN
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
vary:
  shared: [true, false]
  later:
    move: {when: first.outcome == failed, move-storage: {vm: db, to: array/vms}, as: second}
    migration: {when: first.outcome == failed, live-migrate: {vm: db, to: node3, storage: array/vms}, as: second}
sans:
  array:
    portals: [storage]
    disks: [{size: 1GiB, model: flash}]
    luns: {vms: {size: 256MiB, shared: $shared, mount-time: 1ms, unmount-time: 1ms}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 1MiB, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 3s}]}
timeline:
  - {at: 4s, live-migrate: {vm: db, to: node2, storage: array/vms}, as: first}
  - $later
  - {when: second.end, delay: 22s, restart: db}
sweep: {fault: {machine: node2, freeze: true, for: 27s}, at: each frame, link: node2/storage}
end: {at: 42s}
expect:
  - first.outcome == succeeded or second.outcome == succeeded
  - db.io.failed == 0
  # After the late points db hangs with node2 until the end, and cannot read.
  - (node2.state == frozen and db.node == node2) or (db.ledger.missing == 0 and db.ledger.damaged == 0)
