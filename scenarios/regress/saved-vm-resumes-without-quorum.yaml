# A node hears that its commit has succeeded before its lease is renewed. It must not resume the VM
# in between, although an isolated node keeps those that run.
name: a node loses quorum while it restores a VM that the cluster has saved
vary: {draw: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]}
seed: $draw
networks: {lan: 1Gbit/s, san: {rate: 100Mbit/s, delay: 5ms}}
sans:
  array: {portals: [san], disks: [8GiB], luns: {own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, version: 2019, heartbeat: {threshold: 3}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: array/own}]}
timeline:
  - {at: 3s, shut-down: {machine: office, for: 1s}, as: reboot}
  - {at: 7s, fault: {between: node2, and: [node1, node3], loss: 70%, for: 6s}}
end: {at: 20s}
expect: [db.state == running]
