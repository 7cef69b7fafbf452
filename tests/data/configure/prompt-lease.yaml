extends: base.yaml
# All nodes take the shorter lease at once, so neither a crash nor a cut waits for the old one.
clusters: {prod: {isolation: 4min, heartbeat: {threshold: 20}}}
vms: {web: {failover: {boot-time: 0s}}, db: {failover: {boot-time: 0s}}}
timeline:
  - {at: 5s, configure: {part: prod, set: {heartbeat.threshold: 10}}}
  - {at: 5s, configure: {part: prod, set: {isolation: 0s}}}
  - {at: 5s, fault: {link: hv1/*, down: true, for: 60s}}
  - {at: 90s, fault: {machine: hv3, crash: true}}
end: {at: 150s}
expect: [web.restarts == 1, web.away < 45s, db.restarts == 1, db.away < 45s]
