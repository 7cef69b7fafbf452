extends: ../vault.yaml
name: a chain of incremental backups outlasts other orders, and is restored
timeline:
  - {at: 1s, backup: {volume: office/Volume1, incremental: true, to: vault, changed: 10%}, as: first}
  - {at: 4s, live-migrate: {vm: db, to: node3}}
  - {at: 5s, resize-disk: {vm: db, disk: 1, size: 80MiB}, as: grow}
  - {at: 6s, put-file: {volume: office/Volume1, path: a.iso, size: 1MiB}}
  - {at: 7s, backup: {volume: office/Volume1, incremental: true, to: vault, fails-after: 256KiB}, as: broken}
  - {at: 10s, snapshot: db}
  - {at: 11s, move-volume: {volume: office/Volume1, to: node2}}
  - {at: 13s, backup: {volume: office/Volume1, incremental: true, to: vault, rate: 80Mbit/s, depth: 4}, as: second}
  - {at: 15s, delete-snapshot: db}
  - {at: 18s, fail-over: {vm: db, to: node1}}
  - {at: 21s, backup: {volume: office/Volume1, incremental: true, to: vault}, as: third}
  - {at: 25s, restore: {vm: db, from: third}, as: back}
expect:
  - first.kind == incremental and first.copied > 4MiB and first.copied < 10MiB
  - grow.outcome == succeeded and broken.outcome == failed
  - second.kind == incremental and third.kind == incremental and third.copied < 16MiB
  - back.outcome == succeeded and back.duration > 400ms and db.state == running
