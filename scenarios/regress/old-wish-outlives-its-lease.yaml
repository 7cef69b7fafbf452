# The order of the commits decided, although the first node had long lost its lease.
name: an old wish, made in the last seconds of a lease, beats a newer one
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB}
timeline:
  - {at: 8s, fault: {link: node2/lan, down: true, for: 45s}}
  - {at: 8100ms, power: {machine: db, do: power-off}}
  - {at: 50s, fault: {link: node1/lan, down: true, for: 40s}}
  - {at: 50100ms, power: {machine: db, do: power-on}}
end: {at: 130s}
expect: [db.state == running]
