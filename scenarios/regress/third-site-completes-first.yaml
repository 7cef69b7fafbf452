# The planned failover succeeded, and the VM ran at two sites.
name: the middle site takes over although it knows that the third has failed over
extends: worlds/three-sites.yaml
timeline:
  - {at: 35s, fail-over: {vm: db, how: planned}, as: first}
  - {when: db.replica.state == prepared, fault: {link: office/lan, down: true, for: 120s}}
  - {at: 65s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
  - {at: 100s, fail-over: {vm: db, to: far, how: complete}, as: done}
end: {at: 30min}
expect: [done.outcome == succeeded, first.outcome == failed, db.node == far]
