name: the dead host is back and gets orders, while the new one has a fault
extends: dead-world.yaml
vary:
  fault: [{machine: h2, freeze: true, for: 15s}, {machine: h2, crash: true, for: 1s}, {machine: h2, crash: true}, {machine: array, crash: true, for: 70s}]
  moment: [6s, 7s, 12200ms]
  next: [h1, h3]
timeline:
  - {at: 3s, fault: {machine: h1, crash: true, for: 3s}}
  - {at: 5s, force-luns: {vm: db, to: h2}}
  - {at: 5500ms, fault: $fault}
  - {at: $moment, power: {machine: db, do: power-on}, as: early}
  - {at: 13s, live-migrate: {vm: db, to: h3}, as: move}
  - {at: 13s, snapshot: db, as: mark}
  - {at: 100s, force-luns: {vm: db, to: $next}}
  - {at: 110s, power: {machine: db, do: power-on}}
  - {at: 120s, fault: {machine: h*, crash: true, for: 1s}}
end: {at: 130s}
expect:
  - early.outcome == failed and move.outcome == refused and mark.outcome == refused
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0
  - other.longest-pause < 4s
vms: {other: {failover: {boot-time: 0s}}}
accept: [failed-order/force-luns2]
