# A reservation must survive a power loss.
name: the array restarts
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    keeps-reservations: true
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB}
nodes:
  node1: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: true}}
accept: [added-faults]
timeline:
- {at: 1s, fault: {machine: array, crash: true, for: 300ms}, as: fuzz3}
end: {at: 20s}
