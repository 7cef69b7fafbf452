# The node could not commit the end of the mode, and the volume stayed redirected for ever.
name: a timed mode of a volume ends while a node is out of memory
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {vms: 1GiB, plain: {size: 1GiB, shared: true}}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 512MiB}}}
accept: [added-faults]
timeline:
- {at: 2900ms, fault: {machine: node*, failed-allocations: 100%, for: 500ms}, as: fuzz12}
- {at: 1s, redirect: {volume: office/Volume1, for: 2s}, as: fuzz8}
end: {at: 200s}
expect:
- office/Volume1.state == direct
