# A VM that had never run got an outage on no node, and the report crashed on it.
name: a guest crashes during its first boot
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, running: false, failover: {boot-time: 2s}, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 3s, power: {machine: db, do: power-on}}
  - {at: 4s, power: {machine: db, do: crash}}
end: {at: 15s}
expect: [db.state == running]
