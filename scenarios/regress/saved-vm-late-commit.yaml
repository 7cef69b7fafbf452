# The VM booted without its memory.
name: the commit that resumes a saved VM lands late
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, failover: {offline-action: save}, disks: [{size: 2MiB, place: array/own}]}
timeline:
  - {at: 3s, shut-down: {machine: office, for: 1s}, as: reboot}
  - {at: 8090ms, fault: {link: node2/lan, direction: to, loss: 100%, for: 2400ms}}
end: {at: 40s}
expect: [db.state == running, db.restarts == 0]
