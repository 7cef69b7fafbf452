# A VM cannot leave its node while it is backed up, and the backup goes on.
extends: ../backed-up.yaml
vary:
  order:
    migration: {at: 4s, live-migrate: {vm: db, to: node2}, as: move}
    quick-migration: {at: 4s, quick-migrate: {vm: db, to: node2}, as: move}
    drain: {at: 4s, drain: node1, as: move}
    patch: {at: 4s, patch: {cluster: office, nodes: [node1], reboot: 2s}, as: move}
timeline:
  - {at: 2s, backup: {vms: db, to: vault, rate: 8Mbit/s}, as: night}
  - $order
expect:
  - night.outcome == succeeded and night.blocked-migrations >= 1
  - db.snapshots.count == 0
accept: [failed-order/move]
