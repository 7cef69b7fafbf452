# An abort must wait for the writes that are already at the disk.
name: writes are aborted on a slow disk
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    keeps-reservations: true
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB}
nodes:
  node1..node2: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: true}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: office/Volume1}]
    guest: {io: [{writes: 40%, rate: 25/s, depth: 16, span: 64KiB, flush-every: 4}]}
accept: [added-faults]
timeline:
- {at: 1s, fault: {disk: array/disk1, stuck: true, for: 50s}, as: fuzz7}
end: {at: 80s}
