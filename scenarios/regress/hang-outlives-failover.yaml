# A VM that hung when its node crashed, hung again after it had booted elsewhere.
name: a guest that hangs fails over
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
  - {at: 3s, power: {machine: db, do: freeze}}
  - {at: 4s, fault: {machine: node2, crash: true}}
end: {at: 12s}
expect: [db.state == running]
