# The VM's folder lies on a mirror whose only copy is on a node in quarantine. Its order and the VM rightly wait.
name: an order waits for a copy in quarantine
networks: {lan: 1Gbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan], disks: [{size: 128MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    version: 2022
    isolation: 5s
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes: {Volume1: {size: 32MiB, mirror: 2, coordinator: node1}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB}
accept: [added-faults]
timeline:
- {at: 1s, fault: {machine: node2, crash: true, for: 100ms}}
- {at: 3s, fault: {machine: node2, crash: true, for: 100ms}}
- {at: 5s, fault: {machine: node2, crash: true, for: 100ms}}
- {call: {machine: "node4", name: rt_disk_submit, in: "submit", task: "pool session", object: "block-status"}, fault: {machine: node4, call-fails: true, for: 1s}, as: fuzz1}
- {at: 20s, delete-snapshot: {vm: db, all: true}, as: fuzz2, outcome: failed}
end: {at: 200s}
