# migration: move.total-time
# bytes: move.bytes-sent
# downtime: move.downtime
extends: base.yaml
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], guest: {content: {compressible: 80%}, dirty: 10MB/s}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, compress: {workers: 2}}, as: move}
