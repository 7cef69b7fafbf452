# The new owner ends a merge before the VM boots there, while the old instance still exists.
name: snapshots in a cluster
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: flash}]
    luns: {vms: 1GiB, own: 1GiB}
nodes:
  node1..node3: {memory: 256MiB, nics: [storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  db:
    cluster: office
    memory: 256KiB
    disks: [{size: 4MiB, place: office/Volume1}]
    guest: {io: [{writes: 60%, rate: 8/s, depth: 4, order: zipf, flush-every: 4}]}
accept: [added-faults]
timeline:
- {at: 3s, every: 5s, times: 6, snapshot: db, as: hourly}
- {at: 33s, delete-snapshot: db, outcome: failed}
- {at: 29s, fault: {between: node1, and: [node2, node3], partition: true, for: 7s}, as: fuzz1}
end: {at: 50s}
