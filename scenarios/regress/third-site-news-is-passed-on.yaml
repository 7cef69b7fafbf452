# The primary ran on until its next cycle.
name: the primary is cut off from the third site only
extends: worlds/three-sites.yaml
vms: {db: {replica: {every: 15min, extend: {every: 15min}}}}
timeline:
  - {at: 60s, fault: {between: office, and: far, partition: true, for: 30s}}
  - {at: 65s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
  - {at: 10min, fail-over: {vm: db, to: far, how: unplanned}, as: probe} # refused if it runs elsewhere
end: {at: 20min}
expect: [second.outcome == succeeded, probe.outcome == succeeded]
