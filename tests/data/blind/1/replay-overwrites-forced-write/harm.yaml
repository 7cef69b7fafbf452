name: replay-overwrites-forced-write
networks: {storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {vms: 256MiB}}
nodes:
  node1: {memory: 1GiB, nics: [storage]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/vms}]
    guest: {io: [{writes: 50%, fua: 40%, rate: 50/s, span: 128KiB}]}
timeline:
  - {at: 8s, fault: {machine: array, crash: true, for: 1s}}
end: {at: 25s}
expect: [db.io.failed == 0]
