networks: {storage: 1Gbit/s, storage2: 1Gbit/s}
sans:
  array: {portals: [storage, storage2], disks: [{size: 100GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 20GiB}, path-timeout: 2s}
nodes:
  node1: {memory: 1GiB, nics: [storage, storage2]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 1GiB, place: array/vms}], guest: {io: [{writes: 50%, rate: 100/s, span: 1MiB}]}}
timeline:
  - {at: 1s, fault: {link: node1/storage2, down: true}}
  - {at: 8s, fault: {machine: array, crash: true, for: 2s}}
end: {at: 25s}
expect:
  - db.io.failed == 0
