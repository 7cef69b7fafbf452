name: a site that takes the VM back keeps it, after it has heard of $heard of four failovers
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
vary:
  - {heard: none, from: 10s}
  - {heard: one, from: 18s}
timeline:
  - {at: 9s, power: {machine: db, do: power-off}}
  - {at: $from, fault: {machine: office, crash: true, for: 120s}}
  - {at: 11s, fail-over: {vm: db, to: branch, how: unplanned}, as: a}
  - {at: 29s, power: {machine: db, do: power-off}}
  - {at: 30s, fail-over: {vm: db, to: far, how: unplanned}, as: b}
  - {at: 49s, power: {machine: db, do: power-off}}
  - {at: 50s, fail-over: {vm: db, to: branch, how: unplanned}, as: c}
  - {at: 69s, power: {machine: db, do: power-off}}
  - {at: 70s, fail-over: {vm: db, to: far, how: unplanned}, as: d}
  - {at: 90s, fault: {machine: [branch, far], crash: true, for: 110s}}
  - {at: 150s, fail-over: {vm: db, to: office, how: unplanned}, as: back}
end: {at: 5min}
expect:
  - a.outcome == succeeded and b.outcome == succeeded and c.outcome == succeeded and d.outcome == succeeded
  - back.outcome == succeeded and db.node == office and db.state == running
accept: [data-loss/db]
