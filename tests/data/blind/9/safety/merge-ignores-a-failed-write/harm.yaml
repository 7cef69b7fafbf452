name: a disk fails some writes while a snapshot is merged
nodes: {node1: {memory: 32MiB, disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 8MiB, as: fixed-vhd}]
    guest:
      io:
        - {writes: 100%, rate: 1/h, phases: [{at: 2s, for: 2s, rate: 50/s}]}
        - {size: 256KiB, order: sequential, rate: 1/h, phases: [{at: 80s, for: 4s, rate: 20/s}]}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}}
  - {at: 5s, delete-snapshot: db}
  - {when: db.snapshots.merged > 16KiB, fault: {disk: node1/disk1, write-errors: 100%, for: 500us}}
end: {at: 90s}
expect:
  - db.io.failed == 0
