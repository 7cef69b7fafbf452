# The group of a VM that was off counted as online, and the report gave the time of the pause as
# that of the switching off.
name: a failover is cancelled while the VM is paused
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
  branch: {memory: 16MiB, nics: [lan], disks: [1GiB]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 256KiB, disks: [{size: 1MiB, place: office/One}], replica: {to: branch, every: 30s}}
timeline:
  - {at: 5s, power: {machine: db, do: power-off}}
  - {at: 6s, fail-over: {vm: db, how: unplanned}}
  - {at: 7s, power: {machine: db, do: pause}}
  - {at: 8s, fail-over: {vm: db, how: cancel}}
end: {at: 10s}
expect: [db.state == powered-down, db.group == offline]
