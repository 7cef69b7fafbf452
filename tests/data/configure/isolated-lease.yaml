extends: base.yaml
# hv1 is isolated when the setting changes, so it keeps its long lease, and nobody may take its VMs.
clusters: {prod: {isolation: 10min}}
timeline:
  - {at: 5s, fault: {link: hv1/*, down: true, for: 60s}}
  - {at: 30s, configure: {part: prod, set: {isolation: 0s}}, as: change}
end: {at: 12min}
expect: [change.outcome == succeeded, web.state == running]
