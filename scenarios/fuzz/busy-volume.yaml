# For `orrery fuzz`: a VM rewrites and reads a few blocks with a deep queue, so that a write that
# lands late is noticed. Its node is not the coordinator, and is redirected for a while.
name: a busy VM on shared storage
hard-guests: true
ranges:
  place: [office/Volume1, array/plain]
  timeout: [1s, 4s]
  write-through: [false, true]
  delay: [10ms, 5us]
networks: {lan: 1Gbit/s, storage: {rate: 1Gbit/s, delay: $delay}}
sans:
  array:
    portals: [storage]
    path-timeout: $timeout
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB, plain: {size: 64MiB, shared: true}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: $write-through}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: $place}]
    guest: {io: [{writes: 40%, rate: 25/s, depth: 16, span: 64KiB, flush-every: 4}]}
timeline:
  - {at: 3s, redirect: {volume: office/Volume1, for: 4s}, outcome: succeeded}
end: {at: 10s}
expect: [office.quorum, db.state == running]
