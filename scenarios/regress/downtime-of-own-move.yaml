# The `downtime` of a VM left out the migrations that its cluster made.
name: the longest downtime is that of a move by the cluster
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 3s, live-migrate: {vm: db, to: node3}}
  - {at: 5s, fault: {link: node3/lan, delay: 100ms}}
  - {at: 6s, move-vm: db}
end: {at: 12s}
expect: [db.moves == 2, db.downtime >= db.longest-pause]
