extends: base.yaml
vms:
  web: {node: node1, memory: 512MiB, nics: [lan], guest: {writers: [{pages: 64MiB, touch: 100000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
