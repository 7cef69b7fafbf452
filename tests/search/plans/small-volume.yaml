# With seed 1, plans 9 and 10 shrink the volume, and then draw a disk that is too large for it.
ranges: {place: [array/shared, array/owned, lab/One]}
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan]}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {shared: {size: 64MiB, shared: true}, owned: 64MiB, one: 128MiB}}
clusters:
  lab: {nodes: pve*, version: proxmox, volumes: {One: array/one}}
vms:
  db: {cluster: lab, node: pve2, memory: 1MiB, disks: [{size: 32MiB, place: $place}], guest: {ledgers: [{every: 2s}]}}
timeline:
  - {at: 10s, fault: {machine: [pve1, pve2, pve3], crash: true, for: 20s}}
  - {at: 10s, fault: {machine: array, crash: true, for: 100s}}
  - {at: 150s, power: {machine: db, do: power-on}}
end: {at: 3min}
