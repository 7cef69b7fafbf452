name: a primary that was only cut off stops when it learns of the failover, and starts when that is cancelled
extends: ../base.yaml
timeline:
  - {at: 100s, fault: {link: branch/line, down: true, for: 2min}}
  - {at: 2min, fail-over: {vm: db, how: unplanned}, as: rescue}
  - {at: 6min, fail-over: {vm: db, how: cancel}, as: cancel}
end: {at: 8min}
expect:
  - rescue.outcome == succeeded and rescue.lost > 2min and rescue.downtime == 0s
  - db.node == office and db.state == running and db.ledger.missing == 0 and db.away < 5s
  - db.replica.state == replicating and db.replica.resyncs == 0 and db.replica.age < 35s
vms: {db: {failover: {boot-time: 0s}}}
