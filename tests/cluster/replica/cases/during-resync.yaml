name: a resynchronisation drops the points, and allows only an unplanned failover
extends: ../base.yaml
vms: {db: {replica: {points: 2, resync: manual, rate: 128kbit/s}}}
timeline:
  - {at: 70min, replicate: {vm: db, do: resync}, as: first}
  - {at: 75min, fault: {machine: office, crash: true, for: 1s}}
  - {at: 76min, power: {machine: db, do: power-on}}
  - {at: 90min, replicate: {vm: db, do: resume}, as: second}
  - {at: 5410s, fail-over: {vm: db, how: planned}, as: planned}
  - {at: 5410s, fail-over: {vm: db, how: test}, as: test}
  - {at: 5420s, power: {machine: db, do: power-off}}
  - {at: 5480s, fail-over: {vm: db, how: unplanned}, as: unplanned}
end: {at: 95min}
expect:
  - {within: 1ms, after: first.start, holds: db.replica.points == 1}
  - {within: 1min, after: first.start, holds: db.replica.points == 0}
  - {within: 1ms, after: second.start, holds: db.replica.state == resync-required}
  - planned.outcome == refused and test.outcome == refused and unplanned.outcome == succeeded
  - unplanned.lost > 15min
accept: [missing-input/db/used]
