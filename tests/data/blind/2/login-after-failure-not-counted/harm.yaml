name: login after failure not counted
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: {size: 1GiB, shared: true}}}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, place: array/vms}]
    guest: {io: [{writes: 50%, rate: 50/s, span: 256KiB}]}
timeline:
  - {at: 2s, fault: {machine: array, crash: true, for: 10s}}
end: {at: 30s}
expect: [db.io.failed == 0]
