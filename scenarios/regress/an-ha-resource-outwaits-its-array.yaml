# No node can be fenced while the array is off. The HA manager tries to start the VM nevertheless.
name: an HA resource ends in error if its array returns late
vary:
  - {place: array/shared}
  - {place: array/owned}
  - {place: lab/One}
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
  - {at: 10s, fault: {machine: array, crash: true, for: 6min}}
  - {at: 7min, power: {machine: db, do: power-on}}
end: {at: 8min}
expect:
  - {sequence: [db.group == failed, db.state == running]}
  - db.away > 409s and db.ledger.missing == 0
