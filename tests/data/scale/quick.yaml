# short: move.total-time move.downtime storage.bytes
extends: array.yaml
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], disks: [{size: 10GiB, place: array/vms}]}
timeline:
  - {at: 1s, quick-migrate: {vm: web, to: node2}, as: move}
