# yaml-language-server: $schema=../../docs/orrery.schema.json
# The log moves with the disks, so nothing is copied twice. The new disk is not replicated.
name: a replicated VM gets a disk and moves to another host
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan], disks: [20GiB]}
  branch: {memory: 1GiB, nics: [lan], disks: [20GiB]}
vms:
  db:
    node: node1
    memory: 16MiB
    disks: [{size: 1GiB, used: 0B}]
    guest: {ledgers: [{every: 1s}, {disk: 2, every: 1s}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 10s, add-disk: {vm: db, size: 1GiB}, as: step1}
  - {at: 20s, live-migrate: {vm: db, to: node2, storage: local}, as: move}
  - {at: 40s, fail-over: {vm: db, how: planned}, as: step2}
  - {at: 50s, fail-over: {vm: db, how: planned}, as: step3}
expect:
  - each(step*.outcome == succeeded) and move.outcome == succeeded
  - {within: 1s, after: step2.end, holds: db.scsi-disks == 0}
  - db.node == node2 and db.scsi-disks == 1
  - db.replica.resyncs == 0 and db.ledger.missing == 0
