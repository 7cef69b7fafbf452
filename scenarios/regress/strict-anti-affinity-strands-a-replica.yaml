# A replica is off, so it may share a node with a running VM of its anti-affinity class.
name: a replica fails over to the node of a VM of its class
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {vms: {size: 256MiB, shared: true}}}
nodes:
  home1..home2: {memory: 32MiB, nics: [lan]}
  far: {memory: 32MiB, nics: [lan], disks: [1GiB]}
clients: {files: {nics: [lan]}}
clusters:
  home: {nodes: home*, witness: files, failover: {strict-anti-affinity: true}}
vms:
  dc1:
    cluster: home
    node: home1
    memory: 1MiB
    disks: [{size: 4MiB, place: array/vms}]
    replica: {to: far, every: 30s, first-copy: done}
    failover: {anti-affinity: dc}
  dc2: {cluster: home, node: home2, memory: 1MiB, failover: {anti-affinity: dc}}
timeline:
  - {at: 10s, fail-over: {vm: dc1, to: replica, how: planned}, as: away}
  - {at: 60s, fault: {machine: home1, crash: true}}
end: {at: 4min}
expect:
  - away.outcome == succeeded
  - dc1.replica.age < 1min
