name: either host dies at each moment of a hand-over, and the other one gets the VM
extends: dead-world.yaml
vary:
  move: [{at: 1s, live-migrate: {vm: db, to: h2}, as: move}, {at: 1s, quick-migrate: {vm: db, to: h2}, as: move}]
  moment: [0s, 1ms, 50ms, 200ms, 403ms, 404ms, 405ms, 430ms, 1s]
  dead: [h1, h2]
  also: [other, h*]
timeline:
  - $move
  - {when: move.step == disks, delay: $moment, fault: {machine: $dead, crash: true, for: 2min}}
  - {at: 5s, fault: {machine: $also, crash: true, for: 1s}}
  - {at: 20s, force-resume: {vm: db, node: h2}}
  - {at: 30s, force-luns: {vm: db, to: h1}}
  - {at: 31s, force-luns: {vm: db, to: h2}}
  - {at: 100s, power: {machine: db, do: power-on}, as: start}
  - {at: 150s, fault: {machine: h*, crash: true, for: 1s}}
end: {at: 3min}
expect:
  - start.outcome == succeeded and db.state == running and db.node != $dead
  - other.state == running and db.io.failed == 0 and db.ledger.missing == 0
accept: [failed-order/force-resume1, failed-order/force-luns1, failed-order/force-luns2]
