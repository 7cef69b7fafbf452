name: durable write hides nothing
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: {size: 1GiB, shared: true}}}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/vms}]
    guest: {io: [{writes: 50%, fua: 30%, rate: 100/s, span: 128KiB}]}
timeline:
  - {at: 2s, fault: {connection: {from: node1, to: array/controller1, port: 3260}, tcp-reset: true}}
end: {at: 5s}
expect: [db.io.failed == 0]
