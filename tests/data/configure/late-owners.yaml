extends: base.yaml
# The owners change while app is on its way to a node that they no longer allow. The move is no fault.
clusters: {prod: {version: 2022}}
timeline:
  - {at: 10s, drain: hv1, outcome: any}
  - {at: 11s, configure: {part: web, set: {failover.possible-owners: [hv1]}}}
  - {at: 11s, configure: {part: app, set: {failover.possible-owners: [hv1]}}}
end: {at: 30s}
expect: [web.node == hv1, app.node != hv1]
