# The restart was reported as failed although the VM booted.
name: a power-on overtakes the restart of an owner that is cut off
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, isolation: 4min}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, failover: {restarts: 0, threshold: 0}}
timeline:
  - {at: 8s, fault: {link: node2/lan, down: true, for: 40s}}
  - {at: 8100ms, restart: db, as: again}
  - {at: 30s, power: {machine: db, do: power-on}}
end: {at: 80s}
expect: [db.state == running, again.outcome == succeeded]
