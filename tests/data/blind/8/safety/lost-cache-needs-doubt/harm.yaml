networks: {san: 1Gbit/s}
sans: {array: {portals: [san], path-timeout: 2s, disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}], luns: {one: {size: 64MiB, shared: true}}}}
nodes: {node1: {memory: 16MiB, nics: [san]}}
vms:
  db: {node: node1, memory: 128KiB, disks: [{size: 8MiB, place: array/one}], guest: {io: [{writes: 60%, rate: 10/s, span: 64KiB, flush-every: 200}]}}
timeline:
  - {at: 5.1s, fault: {machine: array, crash: true, for: 1s}}
end: {at: 20s}
expect: [db.state == running]
