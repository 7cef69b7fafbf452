networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 100GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 20GiB}}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 1GiB, place: array/vms}], guest: {io: [{writes: 50%, fua: 50%, rate: 200/s, span: 256KiB}]}}
timeline:
  - {at: 1s, fault: {machine: array, crash: true, for: 3s}}
end: {at: 25s}
expect:
  - db.io.failed == 0
