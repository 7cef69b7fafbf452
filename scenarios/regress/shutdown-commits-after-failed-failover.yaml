# The VM stayed off for good, because the wish to start it again was in memory only.
name: the shutdown of a planned failover is committed after the order has failed
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
  branch: {memory: 16MiB, nics: [lan], disks: [1GiB]}
clusters:
  office: {nodes: node*, isolation: 10min}
vms:
  db: {cluster: office, node: node1, memory: 256KiB, disks: [{size: 1MiB, place: array/vms}], replica: {to: branch, every: 30s}}
timeline:
  - {at: 10s, fault: {between: node1, and: [node2, node3], partition: true, for: 330s}}
  - {at: 10s, fault: {between: node2, and: node3, partition: true, for: 340s}}
  - {at: 10001ms, fail-over: {vm: db, how: planned}, as: away}
  - {at: 320s, fault: {machine: node1, crash: true, for: 2s}}
end: {at: 30min}
expect: [away.outcome == failed, db.state == running]
