# The pause that it could not commit is outdated by then.
name: a node hangs as its drain begins, and thaws after the return
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB}
timeline:
  - {at: 3s, drain: node2, as: d}
  - {at: 3s, fault: {machine: node2, freeze: true, for: 20s}}
  - {at: 15s, return: d, as: r}
  - {at: 50s, live-migrate: {vm: db, to: node2}, as: m}
end: {at: 60s}
expect: [m.outcome == succeeded]
