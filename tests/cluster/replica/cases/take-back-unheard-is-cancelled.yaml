name: a site that cancels taking the VM back yields to the failover that it never heard of
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
vms: {db: {replica: {extend: null}}}
timeline:
  - {at: 1s, fail-over: {vm: db, how: planned}, as: p}
  - {at: 50s, fault: {machine: branch, crash: true, for: 60s}}
  - {at: 51s, fail-over: {vm: db, to: office, how: unplanned}, as: a}
  - {at: 100s, fault: {machine: office, crash: true, for: 100s}}
  - {at: 120s, fail-over: {vm: db, to: branch, how: unplanned}, as: back}
  - {at: 150s, fail-over: {vm: db, how: cancel}, as: undo}
  - {at: 250s, power: {machine: db, do: power-on}}
  - {at: 260s, replicate: {vm: db, do: reverse}, as: rev}
  - {at: 330s, fail-over: {vm: db, how: planned}, as: onward}
end: {at: 7min}
expect: [back.outcome == succeeded, undo.outcome == succeeded, rev.outcome == succeeded, onward.outcome == succeeded, db.state == running]
accept: [data-loss/db]
