# A write that waited for its node's first login was sent after the node had been fenced.
name: a busy VM on shared storage
networks:
  storage: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB, plain: {size: 64MiB, shared: true}}
nodes:
  node1..node3: {memory: 64MiB, nics: [storage]}
clusters:
  office: {nodes: node*}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: array/plain}]
    guest: {io: [{writes: 40%, rate: 25/s, depth: 16, span: 64KiB, flush-every: 4}]}
accept: [added-faults]
timeline:
- {at: 500ms, fault: {machine: array, crash: true, for: 1s}, as: fuzz1}
- {at: 1s, fault: {machine: node2, freeze: true, for: 10s}, as: fuzz2}
end: {at: 20s}
