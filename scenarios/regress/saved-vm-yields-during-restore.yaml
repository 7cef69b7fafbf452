# It must keep its memory.
name: a saved VM is preempted while it is restored
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {own: 256MiB}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan, san]}
  node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  low: {cluster: office, node: node2, memory: 40MiB, failover: {priority: low, offline-action: save}, disks: [{size: 2MiB, place: array/own}]}
  high: {cluster: office, node: node1, memory: 40MiB, failover: {priority: high}}
timeline:
  - {at: 3s, shut-down: {machine: office, for: 1s}, as: reboot}
  - {at: 8450ms, fault: {link: node2/san, down: true, for: 14s}}
  - {at: 8500ms, fault: {machine: node1, crash: true, for: 60s}}
end: {at: 120s}
expect: [low.state == running, low.restarts == 0]
