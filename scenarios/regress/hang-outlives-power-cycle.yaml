# A clustered VM that was switched off while it hung, hung again after its next boot.
name: a guest that hangs is switched off and on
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
  - {at: 4s, power: {machine: db, do: power-off}}
  - {at: 6s, power: {machine: db, do: power-on}}
end: {at: 8s}
expect: [db.state == running]
