# The second wish was cleared with the first, so the restart counted as a failure of the guest.
name: a restart comes while a power-on is committed
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 4MiB, place: office/One}]
    failover: {restarts: 0}
timeline:
  - {at: 8s, power: {machine: db, do: power-on}, as: p}
  - {when: p.start, delay: 0s, restart: db}
end: {at: 60s}
expect: [db.state == running, db.node == node2]
