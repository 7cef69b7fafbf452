# `busy` runs and `idle` is off, both on h1 and on one LUN. `far` has a disk of its own node.
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array:
    portals: [san]
    disks: [{size: 2GiB, model: flash, lazy-cache: true}]
    luns: {vms: {size: 512MiB, mount-time: 300ms, unmount-time: 100ms}}
nodes:
  h1..h3: {memory: 32MiB, nics: [lan, san], disks: [{size: 1GiB, model: flash}]}
vms:
  busy:
    node: h1
    memory: 128KiB
    disks: [{size: 1MiB, place: array/vms, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
  idle:
    node: h1
    running: false
    memory: 128KiB
    disks: [{size: 1MiB, place: array/vms, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
  far:
    node: h3
    memory: 128KiB
    disks: [1MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
