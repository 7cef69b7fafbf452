# The resumed instance had the old controllers and took no change. The guest wrote on to a removed disk.
name: a snapshot from before set-controllers is applied, then a disk is removed
nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    scsi-controllers: 1
    disks: [2MiB, {size: 2MiB, bus: scsi}]
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 1s, snapshot: db}
  - {at: 2s, power: {machine: db, do: power-off}}
  - {at: 3s, set-controllers: {vm: db, scsi: 2}}
  - {at: 4s, apply-snapshot: db, as: back}
  - {at: 6s, remove-disk: db, as: out}
end: {at: 10s}
expect:
  - back.outcome == failed and db.state == running
  - out.outcome == succeeded and db.ledger.records <= 8
