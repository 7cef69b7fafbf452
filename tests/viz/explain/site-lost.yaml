extends: two-sites.yaml
timeline:
  - {at: 10s, fault: {machine: [hv1, hv2], crash: true}}
  - {at: 30s, fail-over: {vm: db1..db4, to: replica, how: unplanned}}
