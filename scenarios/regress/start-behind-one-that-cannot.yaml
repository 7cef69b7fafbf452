# One of lower priority waited for it for ever.
name: a VM of high priority finds no memory
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node2, memory: 8MiB, running: false, disks: [{size: 2MiB, place: array/own}], failover: {priority: high}}
  mate: {cluster: office, node: node2, memory: 1MiB, running: false, disks: [{size: 2MiB, place: array/own}]}
  big: {cluster: office, node: node2, memory: 8MiB, failover: {priority: high}}
  web: {cluster: office, node: node2, memory: 1MiB}
timeline:
  - {at: 8s, power: {machine: db, do: power-on}}
  - {at: 20s, restart: web}
end: {at: 300s}
expect: [web.state == running]
