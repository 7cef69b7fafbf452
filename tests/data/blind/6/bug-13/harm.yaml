networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}], luns: {vms: {size: 64MiB, shared: true}}}}
nodes: {node1: {memory: 1GiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 32MiB, place: array/vms}]
    guest:
      io: [{writes: 50%, rate: 50/s, start: 16MiB, span: 64KiB}]
timeline:
  - {at: 2s, fault: {machine: array, crash: true, for: 1s}}
end: {at: 20s}
expect: [db.io.failed == 0, db.state == running]
