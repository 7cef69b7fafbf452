# The crash came before the order, and must not undo it.
name: a VM is switched on while the note of its crash cannot be committed
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, failover: {restarts: 0, threshold: 0}}
timeline:
  - {at: 8s, fault: {link: node2/lan, down: true, for: 2200ms}}
  - {at: 8010ms, fault: {machine: db, crash: true}}
  - {at: 8310ms, power: {machine: db, do: power-on}}
end: {at: 40s}
expect: [db.state == running]
