# For `orrery fuzz`: all that one host does to a VM by itself.
name: a host saves, restores, pauses and restarts its VM
hard-guests: true
ranges:
  stop: [save, shut-down]
  format: [part, vhd]
nodes:
  node1: {memory: 16MiB, disks: [{size: 256MiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 128KiB
    stop-action: $stop
    starts-with-node: true
    disks: [{size: 2MiB, as: $format}, {size: 1MiB, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 2, every: 500ms}, {disk: 2, records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 1s, shut-down: {machine: node1, for: 1s}, outcome: succeeded}
  - {at: 4s, power: {machine: db, do: pause}, outcome: succeeded}
  - {at: 5s, power: {machine: db, do: resume}, outcome: succeeded}
  - {at: 6s, remove-disk: {vm: db, disk: 2}, outcome: succeeded}
  - {at: 7s, shut-down: {machine: node1, for: 1s}, outcome: succeeded}
  - {at: 10s, restart: db, outcome: succeeded}
  - {at: 11s, add-disk: {vm: db, disk: 2}, outcome: succeeded}
end: {at: 13s}
expect: [db.ledger.missing == 0 and db.ledger.damaged == 0]
