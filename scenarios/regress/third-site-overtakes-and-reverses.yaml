# The planned failover never ended.
name: the third site overtakes a planned failover, and replicates back
extends: worlds/three-sites.yaml
timeline:
  - {at: 35s, fail-over: {vm: db, how: planned}, as: first}
  - {when: db.replica.state == prepared, fault: {link: office/lan, down: true, for: 120s}}
  - {at: 65s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
  - {at: 100s, replicate: {vm: db, do: reverse}, as: back}
end: {at: 30min}
expect: [second.outcome == succeeded, first.outcome == failed]
