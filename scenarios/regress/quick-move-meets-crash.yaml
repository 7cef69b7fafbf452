# A VM writes without flushing while it moves, and one of the two hosts crashes: at each step of the
# move, and at each stage of the hand-over. A crash may cost the VM. Wherever it runs on, it must
# find all that it wrote; the oracle `blocks` judges each read.
name: a host crashes at each step of a quick migration, for each kind of disk
vary:
  disk:
    part: {size: 64MiB, place: array/data, as: part}
    pass-through: {place: array/data, as: pass-through}
    vhd: {size: 64MiB, place: array/data, as: vhd}
    fixed-vhd: {size: 64MiB, place: array/data, as: fixed-vhd}
  shared: [false, true]
  victim: [node1, node2]
  points: {steps: each move.step, hand-over: each record of migration.handover}
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    disks: [{size: 10GiB, model: flash-protected}]
    luns:
      system: {size: 1GiB, shared: $shared, mount-time: 10ms, unmount-time: 10ms}
      data: {size: 1GiB, shared: $shared, mount-time: 10ms, unmount-time: 10ms}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
vms:
  db:
    node: node1
    memory: 2MiB
    nics: [lan]
    disks: [{size: 64MiB, place: array/system}, $disk]
    guest:
      io: [{disk: 2, depth: 4, writes: 50%, rate: 100/s, span: 128KiB}]
      ledgers: [{disk: 1, every: 100ms}]
timeline:
  - {at: 500ms, quick-migrate: {vm: db, to: node2, over: [lan]}, as: move}
sweep:
  fault: {machine: $victim, crash: true, for: 1s}
  at: $points
end: {at: 7s}
expect:
  - db.io.failed == 0 and db.ledger.missing == 0
  - db.state == running or db.state == lost
accept: [early-end/db]
