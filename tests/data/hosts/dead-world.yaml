networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: {size: 256MiB, mount-time: 300ms, unmount-time: 100ms}}}
nodes:
  h1..h3: {memory: 16MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: h1
    memory: 256KiB
    starts-with-node: true
    stop-action: save
    disks: [{size: 1MiB, place: array/one}]
    guest: {ledgers: [{records: 256, batch: 1, every: 1s}]}
  other: {node: h1, memory: 256KiB, starts-with-node: true}
