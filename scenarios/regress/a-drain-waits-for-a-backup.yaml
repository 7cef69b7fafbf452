# A drain reported success while its node still coordinated a volume, and a patch then rebooted it in the backup.
name: $how
vary:
  - {how: drain, order: {at: 5s, drain: n1, as: leave}}
  - {how: patch, order: {at: 5s, patch: {cluster: c, nodes: [n1], reboot: 5s}, as: leave}}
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
  - {at: 3s, backup: {volume: c/V, rate: 200kB/s}, as: nightly}
  - $order
end: {after-last: 1s}
expect:
  - nightly.outcome == succeeded and leave.outcome == succeeded and leave.end > nightly.end
  - never: leave.outcome == succeeded and c/V.coordinator == n1
  - reaches: a drain waits for a backup
