# The second site never asked the third again, so both ran the VM for good.
name: the third site fails over after a planned failover to the second
extends: worlds/three-sites.yaml
timeline:
  - {at: 35s, fail-over: {vm: db, how: planned}, as: first}
  - {at: 60s, fault: {link: branch/lan, down: true, for: 60s}}
  - {at: 65s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
  - {at: 30min, fail-over: {vm: db, to: far, how: unplanned}, as: probe} # refused if it runs elsewhere
end: {at: 31min}
expect: [second.outcome == succeeded, probe.outcome == succeeded]
