extends: base.yaml
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], guest: {dirty: {rate: 40MB/s, working-set: 400MiB}}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
