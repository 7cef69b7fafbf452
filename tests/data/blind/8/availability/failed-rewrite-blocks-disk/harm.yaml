networks: {san: 1Gbit/s}
sans: {array: {portals: [san], path-timeout: 2s, disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}], luns: {one: {size: 64MiB, shared: true}}}}
nodes: {node1: {memory: 16MiB, nics: [san]}}
vms:
  db: {node: node1, memory: 128KiB, disks: [{size: 8MiB, place: array/one}], guest: {io: [{writes: 60%, rate: 10/s, flush-every: 200}]}}
timeline:
  - {at: 5s, fault: {machine: array, crash: true, for: 1s}}
  - {at: 5500ms, fault: {disk: array/disk1, write-errors: 100%, for: 10s}}
end: {at: 3min}
expect: [db.io.longest-stall < 25s]
