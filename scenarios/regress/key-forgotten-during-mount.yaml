# The oracle one-coordinator took a key that the array had forgotten for one that could write.
name: the array forgets a key during a mount
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    keeps-reservations: false
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB}
nodes:
  node1..node2: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: true}}
accept: [added-faults]
timeline:
- {at: 1s, fault: {machine: array, crash: true, for: 40ms}, as: fuzz2}
- {at: 1s, drain: {node: node1}, as: fuzz5}
- {when: fuzz5.end, return: fuzz5, as: fuzz5-undo}
end: {at: 20s}
