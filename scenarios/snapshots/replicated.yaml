# yaml-language-server: $schema=../../docs/orrery.schema.json
# Taking, exporting and merging do not disturb replication. Applying needs a resynchronisation.
name: snapshots of a replicated VM
networks: {line: {rate: 10Mbit/s, delay: 10ms}}
nodes:
  office: {memory: 1GiB, nics: [line], disks: [20GiB]}
  branch: {memory: 1GiB, nics: [line], disks: [20GiB]}
vms:
  db:
    node: office
    memory: 16MiB
    disks: [{size: 1GiB, used: 0B}]
    guest: {ledgers: [{batch: 2, every: 1s}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 10s, snapshot: db, as: before-patch}
  - {at: 20s, export: db, as: step1}
  - {at: 70s, apply-snapshot: db, as: step2}
  - {at: 80s, fail-over: {vm: db, how: planned}, as: step3}
  - {at: 90s, snapshot: db, as: at-branch}
  - {at: 100s, fail-over: {vm: db, how: planned}, as: step4}
  - {at: 110s, delete-snapshot: {vm: db, name: before-patch}, as: step5}
end: {at: 150s}
expect:
  - each(step*.outcome == succeeded) and at-branch.outcome == succeeded
  - db.replica.resyncs == 1 and db.replica.health == normal
  - db.ledger.missing == 0 and db.ledger.damaged == 0 and db.snapshots.count == 0
