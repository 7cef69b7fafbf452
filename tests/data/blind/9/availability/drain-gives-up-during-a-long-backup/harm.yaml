name: a drain waits for a long backup
networks: {lan: 10Gbit/s, storage: 10Gbit/s}
sans:
  array: {portals: [storage], disks: [2GiB], luns: {vms: 1GiB}}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  c: {nodes: n*, volumes: {V: {lun: array/vms, coordinator: n1}}}
vms:
  db: {cluster: c, node: n1, memory: 4MiB, disks: [{size: 64MiB, used: 8MiB, place: c/V}]}
timeline:
  - {at: 3s, backup: {volume: c/V, rate: 150kB/s}, as: nightly}
  - {at: 5s, drain: n1, as: leave}
end: {after-last: 1s}
expect:
  - nightly.outcome == succeeded and leave.outcome == succeeded
