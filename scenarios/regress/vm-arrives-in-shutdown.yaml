# The VM was kept for the return of that node.
name: a migration ends on a node that shuts down for good
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node1, memory: 1MiB, disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 8s, live-migrate: {vm: db, to: node2}, as: move}
  - {when: move.step == stop-copy, delay: 2ms, shut-down: {machine: node2, vms: migrate}, as: down}
end: {at: 120s}
expect: [db.state == running]
