# A chain stays incremental and exact through what may happen between two backups, and is restored.
extends: ../backed-up.yaml
vary:
  between:
    migration: {at: 20s, live-migrate: {vm: db, to: node2}}
    quick-migration: {at: 20s, quick-migrate: {vm: db, to: node2}}
    patch: {at: 20s, patch: {cluster: office, reboot: 2s}}
    crash: {at: 20s, power: {machine: node1, do: reboot}}
    restart: {at: 20s, restart: db}
    snapshot: {at: 20s, snapshot: db}
    failed-backup: {at: 20s, backup: {vms: db, incremental: true, to: vault, fails-after: 256KiB}}
    other-chain: {at: 20s, backup: {vms: db, incremental: true}}
timeline:
  - {at: 2s, backup: {vms: db, incremental: true, to: vault}, as: first}
  - {at: 10s, backup: {vms: db, incremental: true, to: vault, rate: 1Mbit/s}, as: second}
  - $between
  - {at: 50s, backup: {vms: db, incremental: true, to: vault, rate: 8Mbit/s, depth: 4}, as: third}
  - {when: third.end, delay: 5s, restore: {vm: db, from: third}, as: back}
end: {when: back.end, then: 5s}
expect:
  - first.kind == full and second.kind == incremental and third.kind == incremental
  - back.outcome == succeeded and db.snapshots.count == 0
  - db.ledger.missing == 0 and db.ledger.damaged == 0
accept: [failed-order/backup3]
