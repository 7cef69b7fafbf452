# short: move.duration storage.bytes
extends: array.yaml
nodes:
  node4: {memory: 16GiB, nics: [lan, storage], disks: [100GiB]}
vms:
  web: {node: node4, memory: 1GiB, disks: [{size: 2GiB, used: 2GiB}]}
timeline:
  - {at: 1s, move-storage: {vm: web, to: array/vms}, as: move}
