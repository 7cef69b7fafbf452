# The target could erase the disk that a later move has put there.
name: the target of an abandoned migration thaws before it has emptied the new place
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {shared: {size: 256MiB, shared: true}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 2MiB, used: 1MiB}, {size: 2MiB}]
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: array/shared}, as: move}
  - {when: move.step == storage, delay: 200us, fault: {machine: node2, freeze: true, for: 15s}, as: hang}
  - {when: move.end, delay: 1s, move-storage: {vm: db, to: array/shared}, as: second}
  - {at: 22s, restart: db}
end: {at: 27s}
expect:
  - move.outcome == failed and second.outcome == succeeded
  - db.ledger.missing == 0 and db.ledger.damaged == 0
