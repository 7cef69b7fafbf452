name: a smaller size is ordered after a larger one
nodes: {node1: {memory: 32MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 256KiB, disks: [{size: 2MiB, bus: scsi}]}
timeline:
  - {at: 2s, resize-disk: {vm: db, size: 8MiB}, as: large}
  - {at: 5s, resize-disk: {vm: db, size: 4MiB}, as: small}
end: {at: 10s}
expect:
  - large.outcome == succeeded and small.outcome == refused
  - db.disk-size == 8MiB
