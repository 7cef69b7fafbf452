# The oracle 'recovery' allowed only 20 s for reading the snapshot's memory.
name: a snapshot of several gigabytes is applied in a cluster
nodes:
  node1: {memory: 8GiB}
clusters:
  office: {nodes: node*}
vms:
  db:
    cluster: office
    node: node1
    memory: 2GiB
    dynamic-memory: {maximum: 8GiB}
    guest: {demand: 5GiB}
accept: [added-faults]
timeline:
- {at: 1s, snapshot: {vm: db, memory: true}, as: fuzz1}
- {when: fuzz1.end, apply-snapshot: db, as: fuzz1-undo}
- {at: 1s, snapshot: {vm: db, memory: true}, as: fuzz2}
- {when: fuzz2.end, delete-snapshot: db, as: fuzz2-undo}
end: {at: 100s}
