name: a primary that never heard of the failover takes the VM back, and keeps it
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
vms: {db: {replica: {extend: null}}}
vary:
  away: [{link: office/lan, down: true, for: 40s}, {machine: office, crash: true, for: 40s}]
timeline:
  - {at: 10s, fault: $away}
  - {at: 11s, fail-over: {vm: db, to: branch, how: unplanned}}
  - {at: 45s, fault: {machine: branch, crash: true, for: 75s}}
  - {at: 60s, fail-over: {vm: db, to: office, how: unplanned}, as: back}
  - {at: 180s, replicate: {vm: db, do: reverse}}
  - {at: 220s, fail-over: {vm: db, how: planned}, as: onward}
end: {at: 4min}
expect:
  - back.outcome == succeeded and onward.outcome == succeeded and onward.lost-records == 0
  - {within: 1s, after: back.end, holds: db.node == office}
  - db.node == branch and db.ledger.missing == db.replica.lost-records
accept: [data-loss/db, split-brain/db]
