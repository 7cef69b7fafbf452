# One without disks waited for it.
name: a VM of high priority cannot reach its LUN
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, failover: {priority: high}, disks: [{size: 2MiB, place: array/own}], guest: {ledgers: [{records: 64, every: 500ms}]}}
  web: {cluster: office, node: node2, memory: 1MiB, failover: {boot-time: 0s}}
timeline:
  - {at: 8s, fault: {machine: array, freeze: true}}
  - {at: 80s, restart: web}
end: {at: 400s}
expect: [{within: 20s, after: web.state != running, holds: web.state == running}]
accept: [still-down/db]
