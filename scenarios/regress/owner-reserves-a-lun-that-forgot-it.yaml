# After the restart of the array the owner has no key. It gets a new one, and its guest sees no error.
name: owner reserves a lun that forgot it
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], controllers: 2, keeps-reservations: false, disks: [1GiB], luns: {own: 64MiB}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 1MiB, place: array/own}]
    guest: {io: [{writes: 80%, rate: 20/s, depth: 4}]}
timeline:
- {at: 5s, fault: {machine: array, crash: true, for: 2s}}
end: {at: 90s}
expect: [db.node == node1, db.io.failed == 0, db.io.done > 1000]
