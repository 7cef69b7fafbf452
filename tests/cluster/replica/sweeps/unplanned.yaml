name: a fault at each step of merges with points, a test, a failover to a point, and its cancellation
extends: ../base.yaml
vary:
  - {fault: {machine: office, crash: true, for: 20s}}
  - {fault: {machine: branch, crash: true, for: 20s}}
  - {fault: {machine: [office, branch], crash: true, for: 20s}}
  - {fault: {machine: branch, freeze: true, for: 90s}}
  - {fault: {link: branch/line, down: true, for: 90s}}
  - {fault: {link: branch/line, duplicate: 30%, reorder: 30%, for: 20s}}
  - {fault: {disk: office/disk1, write-errors: 100%, for: 20s}}
  - {fault: {disk: branch/disk1, write-errors: 100%, for: 20s}}
  - {fault: {machine: [office, branch], clock-step: -3h}}
sweep: {fault: $fault, at: each record of replica.step}
vms:
  db:
    guest: {io: null, ledgers: [{records: 64, batch: 1, every: 20s}]}
    disks: [64MiB]
    replica: {every: 15min, points: 1}
timeline:
  - {at: 74min, fail-over: {vm: db, how: test, point: 1, for: 2min}}
  - {at: 78min, power: {machine: db, do: power-off}}
  - {at: 79min, fail-over: {vm: db, how: unplanned, point: 1}}
  - {at: 82min, fail-over: {vm: db, how: cancel}}
  - {at: 85min, fail-over: {vm: db, how: unplanned}}
  - {at: 88min, replicate: {vm: db, do: reverse}}
  - {at: 91min, replicate: {vm: db, do: reverse}, outcome: any}  # It is refused unless the fault has hit the first attempt.
  - {at: 94min, power: {machine: db, do: power-on}}
end: {at: 100min}
expect:
  - db.ledger.missing == db.replica.lost-records and db.ledger.damaged == 0
  - db.replica.state == replicating
