# The end of a reboot switched a node on in the middle of a crash fault.
name: a fault keeps a rebooting node without power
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
  - {at: 3s, shut-down: {machine: node2, for: 5s}, as: s}
  - {at: 5s, fault: {machine: node2, crash: true, for: 10s}}
end: {at: 20s}
expect: [s.outcome == succeeded, s.duration > 12s, node2.state == running]
