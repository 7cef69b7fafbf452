name: replication goes on while the VM and its replica move and fail over
extends: ../clusters.yaml
vary:
  - {here: east/Volume1, there: west/Volume1}
  - {here: array1/own, there: array2/own}
vms: {db: {disks: [{size: 128MiB, place: $here}], replica: {place: $there}}}
timeline:
  - {at: 45s, live-migrate: {vm: db, to: a2}, as: live}
  - {at: 75s, fail-over: {vm: db, to: a3}}
  - {at: 105s, fault: {machine: b1, crash: true, for: 1min}, as: lost}
  - {at: 3min, drain: b2}
  - {at: 4min, fault: {machine: a3, crash: true, for: 1min}, as: crash}
  - {at: 6min, fail-over: {vm: db, how: test, for: 40s}, as: test}
  - {at: 7min, fail-over: {vm: db, how: planned}, as: out}
  - {at: 8min, fault: {machine: [b1, b2, b3], crash: true, for: 2min}}
  - {at: 490s, fail-over: {vm: db, how: unplanned}, as: back}
  - {at: 12min, replicate: {vm: db, do: reverse}}
end: {at: 14min}
expect:
  - {within: 1ms, after: crash.start, holds: db.replica.resyncs == 0 and db.replica.age < 35s}
  - {within: 1ms, after: crash.start, holds: db.replica.to != b2}
  - {within: 1ms, after: out.start, holds: db.replica.resyncs == 1}
  - test.outcome == succeeded and out.outcome == succeeded and back.outcome == succeeded
  - db.state == running and db.replica.state == replicating and db.replica.age < 35s
  - db.ledger.missing == back.lost-records
accept: [data-loss/db, split-brain/db]
