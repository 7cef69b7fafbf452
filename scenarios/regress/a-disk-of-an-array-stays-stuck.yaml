# The array answers what needs no disk. The oracle answers must not blame it for the other commands.
name: a disk of an array stays stuck
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {own: 128MiB}}
nodes:
  a1..a2: {memory: 32MiB, nics: [lan, san]}
clusters:
  a: {nodes: [a1, a2], version: 2025}
vms:
  db: {node: a2, cluster: a, memory: 128KiB, disks: [{size: 2MiB, place: array/own}]}
timeline:
- {at: 12s, fault: {disk: array/disk1, stuck: true}}
end: {at: 200s}
expect:
- db.state != running
