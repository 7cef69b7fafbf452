# The request that a leader has for its witness waits for the disk until the node leads again.
name: a slow disk witness outlasts a term
vary:
  cut: [5s, 6s, 7s, 8s]
  latency: [3s, 5s, 7s, 9s]
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], path-timeout: 30s, disks: [1GiB], luns: {vote: 512MiB}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, witness: array/vote}
vms:
  web: {cluster: office, node: node1, memory: 64KiB}
timeline:
  - {at: 5s, fault: {between: node1, and: node2, partition: true, for: $cut}}
  - {at: 5s, restart: web}
  - {at: 6s, fault: {disk: array/disk1, latency: $latency, for: 10s}}
end: {at: 1min}
expect: [office.quorum, web.state == running]
