# For `orrery fuzz`: replication meets snapshots, disk changes and storage moves.
name: the disks of a replicated VM change
hard-guests: true
ranges:
  format: [part, vhd]
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan], disks: [{size: 1GiB, model: sas-7200}]}
  branch: {memory: 256MiB, nics: [lan], disks: [{size: 1GiB, model: sas-7200}]}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 8MiB, as: $format}, {size: 4MiB, bus: scsi}]
    guest:
      io: [{writes: 70%, rate: 2/s, span: 256KiB, flush-every: 5}]
      ledgers: [{disk: 2, records: 64, batch: 1, every: 1s}]
    replica: {to: branch, every: 30s, points: 1, as: $format}
timeline:
  - {at: 5s, snapshot: db, outcome: succeeded}
  - {at: 15s, add-disk: {vm: db, size: 4MiB}, outcome: succeeded}
  - {at: 35s, apply-snapshot: db, outcome: succeeded}
  - {at: 45s, remove-disk: {vm: db, disk: 2}, outcome: succeeded}
  - {at: 50s, add-disk: {vm: db, disk: 2}, outcome: succeeded}
  - {at: 58s, live-migrate: {vm: db, to: node2, storage: local}, outcome: succeeded}
  - {at: 88s, delete-snapshot: db, outcome: succeeded}
end: {at: 2min}
