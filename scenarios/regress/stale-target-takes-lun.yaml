# The target could take the LUN by force from the node that a later move has given it to.
name: the target of an abandoned migration thaws while it takes a LUN
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {own: {size: 256MiB, mount-time: 1ms}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 2MiB, used: 1MiB}, {size: 2MiB}]
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: array/own}, as: move}
  - {when: move.step == storage, delay: 500us, fault: {machine: node2, freeze: true, for: 15s}, as: hang}
  - {when: move.end, delay: 1s, move-storage: {vm: db, to: array/own}, as: second}
  - {at: 22s, restart: db}
end: {at: 27s}
expect:
  - move.outcome == failed and second.outcome == succeeded
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.io.failed == 0
