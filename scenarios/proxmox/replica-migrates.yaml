# yaml-language-server: $schema=../../docs/orrery.schema.json
name: a replicated VM migrates to its copy and back, and the job reverses
extends: worlds/zfs.yaml
timeline:
  - {at: 30s, live-migrate: {vm: db, to: pve3}, as: there, outcome: succeeded}
  - {at: 70s, live-migrate: {vm: db, to: pve2}, outcome: succeeded}
  - {at: 80s, drain: pve2, outcome: succeeded}
expect:
  - there.downtime < 100ms
  - db.node == pve3 and db.restarts == 0
  - db.replica.to == pve2 and db.replica.health == normal and db.replica.resyncs == 0
