# Only a node that lost power handed the order over, so the mode never ended. The node that comes back
# must not end a later one.
name: the node that took a timed maintenance is cut off or hangs
vary:
  fault:
    cut: {link: node3/lan, down: true, for: 30s}
    hang: {machine: node3, freeze: true, for: 30s}
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 64MiB}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
timeline:
  - {at: 3s, maintenance: {volume: office/Volume1, for: 5s}, as: work}
  - {at: 4s, fault: $fault}
  - {at: 25s, maintenance: office/Volume1}
end: {at: 60s}
expect:
  - work.outcome == succeeded and work.end < 20s
  - node3.membership == up and office/Volume1.state == maintenance
