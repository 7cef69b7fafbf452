name: a VM is taken from a dead host, which may come back at any time
extends: dead-world.yaml
vary:
  do: [crash, power-off]
  back: [6s, 12200ms, 20s, 30200ms, 40s]
  before: [{at: 1s, power: {machine: db, do: power-on}}, {at: 1s, snapshot: db}]
timeline:
  - $before
  - {at: 2s, force-luns: {vm: db, to: h2}, as: early}
  - {at: 3s, power: {machine: h1, do: $do}}
  - {at: 5s, force-luns: {vm: db, to: h2}, as: take}
  - {at: 5500ms, force-luns: {vm: db, to: h3}, as: rival}
  - {when: take.end, power: {machine: db, do: power-on}}
  - {at: $back, power: {machine: h1, do: power-on}}
  - {at: 30s, live-migrate: {vm: db, to: h3}, as: away}
  - {at: 45s, fault: {machine: h*, crash: true, for: 1s}}
  - {at: 55s, live-migrate: {vm: db, to: h1}, as: home}
end: {at: 65s}
expect:
  - early.cause == wrong-state and take.outcome == succeeded and rival.cause == busy
  - away.outcome == succeeded and home.outcome == succeeded
  - db.state == running and other.state == running
  - db.io.failed == 0 and db.ledger.missing == 0
