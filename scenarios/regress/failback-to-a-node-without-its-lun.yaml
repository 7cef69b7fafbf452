# A preferred owner is back, but not its path to the array. The failback paused the VM for a minute
# before it gave up.
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], disks: [1GiB], luns: {own: 64MiB}}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan, storage]}}
clusters: {office: {nodes: node*, version: none}}
vms:
  db:
    cluster: office
    node: node1
    memory: 128KiB
    failover: {preferred-owners: [node1], failback: 2s, boot-time: 0s}
    disks: [{size: 1MiB, place: array/own}]
timeline:
  - {at: 5s, fault: {machine: node1, crash: true, for: 20s}}
  - {at: 6s, fault: {link: node1/storage, down: true, for: 2min}}
end: {at: 5min}
expect: [db.away < 15s, db.node == node1]
