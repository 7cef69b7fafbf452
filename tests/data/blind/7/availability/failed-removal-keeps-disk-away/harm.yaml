nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [{size: 16MiB, bus: scsi}], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
timeline:
  - {at: 2s, fault: {disk: node1/disk1, flush-errors: 100%, for: 100ms}}
  - {at: 2.01s, remove-disk: {vm: db, disk: 1}}
end: {at: 40s}
expect: [db.ledger.records > 100]
