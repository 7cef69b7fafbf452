# The coordinator's want of memory must not fail the request of a guest on another node.
name: a coordinator lacks memory for a redirected request
networks:
  storage: {rate: 1Gbit/s, delay: 5us}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB}
nodes:
  node1..node3: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: false}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: office/Volume1}]
    guest: {io: [{writes: 40%, rate: 25/s, depth: 16, span: 64KiB, flush-every: 4}]}
accept: [added-faults]
timeline:
- {at: 3s, redirect: {volume: office/Volume1, for: 4s}}
- {call: {machine: node1, name: rt_alloc, in: iscsi_slices_reserve, task: volume request}, nth: 16, fault: {machine: node1, call-fails: true, for: 1s}, as: fuzz1}
end: {at: 10s}
