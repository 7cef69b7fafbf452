# Both clusters have a group for each VM. The standby has lost a node of its own, which holds nothing up.
networks: {lan: 10Gbit/s}
sans: {array: {portals: [lan], disks: [8GiB], luns: {a: 1GiB, b: 1GiB}}}
nodes:
  dr1..dr3: {memory: 1GiB, nics: [lan]}
  hv1..hv3: {memory: 1GiB, nics: [lan]}
clusters:
  prod: {nodes: hv*, isolation: 20s, volumes: {V: array/a}}
  standby: {nodes: dr*, isolation: 60s, volumes: {R: array/b}}
vms:
  db1..db4:
    cluster: prod
    node: hv3
    memory: 1MiB
    disks: [{size: 4MiB, place: prod/V}]
    failover: {boot-time: 10s}
    replica: {to: standby, first-copy: done}
  web1..web10: {cluster: prod, node: hv3, memory: 1MiB}
timeline:
  - {at: 2s, fault: {machine: dr3, crash: true}}
  - {at: 10s, power: {machine: hv3, do: crash}}
end: {at: 70s}
expect: [db1.away < 30s]
