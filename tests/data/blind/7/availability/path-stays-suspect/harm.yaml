networks: {san: 1Gbit/s}
sans: {array: {portals: [san], path-timeout: 2s, controllers: 2, disks: [1GiB], luns: {one: {size: 64MiB, shared: true}}}}
nodes: {node1: {memory: 16MiB, nics: [san]}}
vms:
  db: {node: node1, memory: 128KiB, disks: [{size: 8MiB, place: array/one}], guest: {io: [{writes: 50%, rate: 5/s}]}}
timeline:
  - {at: 5s, fault: {machine: array/controller1, crash: true}}
end: {at: 3min}
expect: [db.io.failed == 0, db.io.longest-stall < 30s]
