# The disks of a cluster's VM move before its memory, and stay when the migration then fails. The checkup
# must not demand them back.
name: the target crashes after the disks of a migration have moved
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {a: 64MiB, b: 64MiB}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {A: array/a, B: array/b}}
vms:
  web: {cluster: office, node: node1, memory: 4MiB, disks: [{size: 4MiB, place: office/A}]}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node3, storage: office/B}, as: move}
  - {when: move.step == pre-copy, fault: {machine: node3, crash: true, for: 300ms}}
  - {when: move.end, checkup: {}, as: look}
end: {when: look.end, at-most: 1h}
expect: [move.outcome == failed, look.outcome == succeeded]
