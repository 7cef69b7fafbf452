# The coordinator has no memory to read a file's extents. A VM on another node waits, and none of its requests fails.
name: coordinator lacks memory for a map
networks:
  lan: {rate: 100Mbit/s}
sans:
  array: {portals: [lan], max-burst: 8KiB, outstanding-r2ts: 4, disks: [10GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  web1..web2:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1}]
    guest: {io: [{size: 64KiB, writes: 50%, rate: 1/s, span: 256KiB, flush-every: 4}]}
accept: [added-faults]
timeline:
- {call: {machine: node1, name: rt_alloc, in: ext4_runs_add, task: volume request}, fault: {machine: node1, call-fails: true, for: 1s}, as: fuzz1}
end: {at: 10s}
expect:
- web2.io.failed == 0
- web2.io.done > 0
