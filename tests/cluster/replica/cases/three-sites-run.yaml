name: the VM stays with its last failover when the first site yields to the one before
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
timeline:
  - {at: 10s, fault: {link: far/lan, down: true}}
  - {at: 10s, fault: {link: office/lan, down: true, for: 60s}}
  - {at: 11s, fail-over: {vm: db, to: branch, how: unplanned}, as: first}
  - {at: 30s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
end: {at: 3min}
expect: [db.node == far, first.lost > 1min and first.lost < 2min, second.lost > 170s]
accept: [split-brain/db]
