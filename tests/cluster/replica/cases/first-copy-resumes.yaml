name: a first copy starts on time, keeps its rate and goes on after an interruption
extends: ../base.yaml
vary:
  - {fault: {link: branch/line, down: true, for: 3min}}
  - {fault: {machine: branch, crash: true, for: 3min}}
  - {fault: {machine: office, crash: true, for: 3min}}
vms:
  db:
    disks: [{size: 1GiB, used: 100MiB}, {size: 64MiB, used: 0B}]
    replica: {first-copy: {at: 5min, rate: 2Mbit/s}}
timeline:
  - {at: 4min, fail-over: {vm: db, how: unplanned}, as: early}
  - {at: 610s, fault: $fault, as: break}
end: {at: 20min}
expect:
  - {within: 1ms, after: early.start, holds: db.replica.state == waiting and db.replica.health == warning}
  - {within: 1ms, after: break.start, holds: db.replica.state == copying}
  - early.outcome == refused and db.replica.state == replicating and db.replica.first-copy.sent < 112MiB
accept: [still-down/db]
