extends: base.yaml
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], guest: {content: {zero: 37%}}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
