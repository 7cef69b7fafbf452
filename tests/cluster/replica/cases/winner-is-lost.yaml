name: the site that has yielded takes the VM back if $case
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
vary:
  - {case: the winner is lost, then: {at: 85s, power: {machine: db, do: power-on}}}
  - {case: it has rebooted since, then: {at: 85s, fault: {machine: office, crash: true, for: 5s}}}
  - {case: it has tried before, then: {at: 85s, fail-over: {vm: db, to: office, how: unplanned}}}
timeline:
  - {at: 10s, fault: {link: office/lan, down: true, for: 30s}}
  - {at: 11s, fail-over: {vm: db, to: branch, how: unplanned}, as: away}
  - {at: 75s, fail-over: {vm: db, to: office, how: unplanned}, as: early}
  - {at: 80s, fault: {machine: branch, crash: true, for: 100s}}
  - $then
  - {at: 140s, fail-over: {vm: db, to: office, how: unplanned}, as: back}
  - {at: 240s, replicate: {vm: db, do: reverse}}
  - {at: 280s, fail-over: {vm: db, how: planned}, as: onward}
end: {at: 5min}
expect:
  - early.outcome == refused and back.outcome == succeeded and onward.outcome == succeeded
  - {within: 1s, after: back.end, holds: db.node == office}
  - away.lost-records == 0 and back.lost-records >= 10
  - db.node == branch and db.ledger.missing == db.replica.lost-records
accept: [split-brain/db]
