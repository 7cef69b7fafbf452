# It was given a VM, and kept that for its return.
name: a node is removed and joins again while it shuts down
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  slow: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: array/own}], guest: {ledgers: [{records: 64, every: 500ms}]}}
  db: {cluster: office, node: node3, memory: 1MiB, failover: {preferred-owners: [node3, node2]}}
timeline:
  - {at: 8s, fault: {link: node2/san, down: true}}
  - {at: 10s, shut-down: {machine: node2, vms: fail-over}, as: down}
  - {at: 11s, fault: {link: node2/lan, down: true, for: 10s}}
  - {at: 25s, fault: {machine: node3, crash: true, for: 10s}}
end: {at: 300s}
expect: [db.state == running]
