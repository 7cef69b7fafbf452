name: a disk change and a migration, at any distance, are each refused or complete
extends: nodes.yaml
vary:
  at: [199ms, 199900us, 200ms, 200100us, 201ms, 210ms, 230ms, 260ms, 280ms, 300ms, 330ms, 400ms, 500ms]
timeline:
  - {at: 200ms, remove-disk: db, as: out}
  - {at: 250ms, move-storage: {vm: db, to: array/shared, rate: 200Mbit/s}, as: storage-move}
  - {at: 330ms, add-disk: db, as: in}
  - {at: $at, live-migrate: {vm: db, to: node2, storage: local}, as: move}
end: {at: 1s}
expect:
  - out.outcome != failed and in.outcome != failed and storage-move.outcome != failed
  - (move.outcome == succeeded and db.node == node2) or (move.outcome == refused and db.node == node1)
  - db.scsi-disks == 1 or (out.outcome == succeeded and in.outcome == refused)
  - db.io.failed == 0 and db.ledger.missing == 0
accept: [failed-order/out, failed-order/storage-move, failed-order/in, failed-order/move]
