# The node tried to leave a cluster that it no longer belonged to.
name: an evicted node is shut down after its cluster
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, joins-later: [node4], volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: office/One}]}
end: {at: 90s}
expect: [s.outcome == succeeded]
timeline:
  - {at: 3s, evict: node3}
  - {at: 20s, fault: {machine: [node1, node2], crash: true}}
  - {at: 30s, shut-down: {machine: node3}, as: s}
accept: [still-down/db]
