networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage], disks: [100GiB]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 64MiB, as: vhd, bus: scsi}], guest: {ledgers: [{every: 50ms, records: 2048}]}}
timeline:
  - {at: 2s, resize-disk: {vm: db, size: 20GiB}, as: grow}
  - {at: 4s, fault: {machine: node1, reboot: true}}
  - {at: 6s, power: {machine: db, do: power-on}}
end: {at: 9s}
expect:
  - db.io.failed == 0
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
  - grow.outcome == succeeded
