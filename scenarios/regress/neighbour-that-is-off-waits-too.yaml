# That one was given away at once, and took along the one that was to wait.
name: a node reboots with two VMs on one LUN, of which one is off
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: array/own}]}
  idle: {cluster: office, node: node2, memory: 1MiB, running: false, disks: [{size: 2MiB, place: array/own}]}
timeline:
  - {at: 8s, shut-down: {machine: node2, vms: wait, for: 30s}}
end: {at: 80s}
expect: [db.state == running, db.node == node2]
