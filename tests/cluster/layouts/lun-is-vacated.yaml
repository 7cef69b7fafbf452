name: a LUN that its last disk has left is taken without a challenge
vary:
  leaving:
    move: {at: 1s, move-storage: {vm: a, to: node1/disk1}}
    migration: {at: 1s, live-migrate: {vm: a, to: node2, storage: local}}
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {own: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
vms:
  a: {node: node1, memory: 128KiB, disks: [{size: 1MiB, place: array/own}]}
  b: {node: node2, memory: 128KiB, disks: [1MiB]}
timeline:
  - $leaving
  - {at: 2s, move-storage: {vm: b, to: array/own}, as: move}
end: {at: 3s}
expect: [move.outcome == succeeded]
