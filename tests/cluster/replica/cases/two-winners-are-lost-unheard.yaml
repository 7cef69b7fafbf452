name: a primary that never heard of two failovers takes the VM back, and keeps it
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
timeline:
  - {at: 10s, fault: {machine: office, crash: true, for: 60s}}
  - {at: 11s, fail-over: {vm: db, to: branch, how: unplanned}, as: a}
  - {at: 30s, fault: {machine: branch, crash: true}}
  - {at: 31s, fail-over: {vm: db, to: far, how: unplanned}, as: b}
  - {at: 60s, fault: {machine: far, crash: true, for: 140s}}
  - {at: 80s, fail-over: {vm: db, to: office, how: unplanned}, as: back}
end: {at: 5min}
expect: [back.outcome == succeeded, db.node == office, db.state == running]
accept: [data-loss/db]
