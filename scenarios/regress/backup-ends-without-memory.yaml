# The coordinator could not commit the end of the backup, and the volume stayed redirected for
# ever.
name: a backup ends while its coordinator is out of memory
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {vms: 1GiB, plain: {size: 1GiB, shared: true}}
nodes:
  node1..node4: {memory: 256MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 512MiB}}}
accept: [added-faults]
timeline:
- {at: 8s, backup: {volume: office/Volume1, rate: 4Mbit/s}}
- {at: 9s, fault: {machine: node1, failed-allocations: 100%, for: 1s}, as: fuzz1}
end: {at: 200s}
expect:
- office/Volume1.state == direct
