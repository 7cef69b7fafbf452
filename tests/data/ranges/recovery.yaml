# A test of a recovery plan, which has every key of that order.
networks: {lan: 1Gbit/s}
nodes:
  main: {memory: 64MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 64MiB, nics: [lan], disks: [1GiB]}
vms:
  db1..db2: {node: main, memory: 1MiB, disks: [4MiB], replica: {to: branch, every: 30s, first-copy: done}}
timeline:
  - at: 1s
    recover: {how: test, wait: booted, on-failure: go-on, timeout: 1min, for: 2s, groups: [{vms: db1, then: 1s}, db2]}
end: {at: 40s}
