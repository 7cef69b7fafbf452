# The array loses its cache within a transaction of the file system that holds the snapshots.
name: snapshots in a cluster
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: flash}]
    luns: {vms: 1GiB, own: 1GiB}
nodes:
  node1: {memory: 256MiB, nics: [storage]}
clusters:
  office: {nodes: node*}
vms:
  db:
    cluster: office
    memory: 256KiB
    disks: [{size: 8MiB, place: array/own, as: vhd}, {size: 4MiB, place: array/own}]
    guest: {ledgers: [{disk: 2, batch: 2, every: 1s, records: 64}]}
seed: 174846
accept: [added-faults]
timeline:
- {at: 3s, every: 5s, times: 6, snapshot: db, as: hourly}
- {at: 33s, delete-snapshot: db}
- {at: 28004ms, fault: {machine: array, crash: true, for: 1s}, as: fuzz1}
end: {at: 50s}
