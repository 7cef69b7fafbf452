# The oracle `leaks` took the page that the order was reading for a leak.
name: the run ends while a disk is added
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node2: {memory: 16MiB, nics: [lan, san]}
vms:
  db: {node: node2, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: array/vms, bus: scsi}]}
timeline:
  - {at: 3s, add-disk: {vm: db, size: 1MiB}}
end: {at: 3001ms}
