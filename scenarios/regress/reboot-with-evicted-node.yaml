# The reboot of a cluster waited for an evicted node to leave and to rejoin, and failed.
name: a cluster reboots after an eviction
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
  - {at: 3s, evict: node3}
  - {at: 20s, shut-down: {machine: office, for: 1s}, as: s}
end: {at: 40s}
expect: [s.outcome == succeeded]
