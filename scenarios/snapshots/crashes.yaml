# yaml-language-server: $schema=../../docs/orrery.schema.json
# A lone host loses power, and some of its disk's cache, at each step of snapshots, an export and
# an import. An import that was interrupted is repeated.
vary:
  record: {steps: snapshot.step, blocks: snapshot.merged}
nodes:
  node1: {memory: 1GiB, disks: [{size: 1GiB, model: sas-7200}]}
vms:
  db: &vm
    node: node1
    memory: 256KiB
    disks: [{size: 8MiB, as: vhd}, 4MiB]
    guest:
      io: [{writes: 60%, rate: 5/s, flush-every: 4}]
      ledgers: [{disk: 2, batch: 2, every: 1s, records: 64}]
  clone: *vm
timeline:
  - {at: 1s, every: 2s, times: 3, snapshot: db, as: s}
  - {at: 7s, apply-snapshot: db}
  - {at: 9s, delete-snapshot: {vm: db, name: s-2}}
  - {at: 11s, export: db, as: backup}
  - {at: 15s, every: 4s, times: 2, import: {vm: clone, from: backup}}
  - {at: 2s, every: 2s, times: 11, power: {machine: db, do: power-on}}
  - {at: 22s, power: {machine: clone, do: power-on}}
sweep: {fault: {machine: node1, reboot: true}, at: each record of $record}
end: {at: 25s}
expect:
  - not db.snapshots.merging and db.io.failed == 0 and clone.io.failed == 0
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - clone.ledger.missing == 0 and clone.ledger.damaged == 0
accept: [failed-order/import1]
