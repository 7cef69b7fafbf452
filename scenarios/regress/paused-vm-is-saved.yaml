# It lost its memory despite `offline-action: save`.
name: a cluster shuts down with a VM that an administrator has paused
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, failover: {offline-action: save}, disks: [{size: 2MiB, place: array/own}], guest: {ledgers: [{records: 64, every: 500ms}]}}
timeline:
  - {at: 8s, power: {machine: db, do: pause}}
  - {at: 10s, shut-down: {machine: office, for: 2s}}
end: {at: 60s}
expect: [db.restarts == 0]
