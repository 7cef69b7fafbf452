# After a failover `move-vm` asked the former cluster, which moved nothing and reported success.
name: a VM is moved within the cluster of its replica
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, far: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
  f1..f2: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
  far: {nodes: [f1, f2], volumes: {Far: array/far}}
vms:
  db: {cluster: office, node: node2, memory: 256KiB, disks: [{size: 1MiB, place: office/One}], replica: {to: far, every: 30s}}
timeline:
  - {at: 6s, fail-over: {vm: db, how: planned}}
  - {at: 10s, move-vm: db, as: m}
end: {at: 20s}
expect: [m.outcome == succeeded, db.moves == 1]
