name: failback and balancing honour a VM's `migration`
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], disks: [10GiB], luns: {vms: 2GiB}}}
nodes: {n1..n3: {memory: 1GiB, nics: [lan, storage]}}
clusters: {office: {nodes: n*, volumes: {One: array/vms}, balance: {above: 1%, gain: 1%, every: 5s}}}
vms:
  old:
    cluster: office
    node: n1
    memory: 16MiB
    migration: quick
    disks: [{size: 8MiB, place: office/One}]
    failover: {preferred-owners: [n1], failback: 1s}
  gpu: {cluster: office, node: n1, memory: 16MiB, migration: none, failover: {preferred-owners: [n1], failback: 1s}}
  fixed1..fixed2: {cluster: office, node: n3, memory: 64MiB, migration: quick, disks: [{size: 8MiB, place: office/One}]}
timeline: [{at: 2s, fault: {machine: n1, crash: true, for: 30s}}]
end: {at: 90s}
expect:
  - old.node == n1 and old.restarts == 1 and gpu.node != n1 and gpu.restarts == 1
  - fixed1.node == n3 and fixed2.node == n3
