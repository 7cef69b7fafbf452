# migration: move.total-time
# bytes: move.bytes-sent
# downtime: move.downtime
extends: base.yaml
networks: {lan: 10Gbit/s}
policy: qemu
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], guest: {dirty: {rate: 20MB/s, working-set: 200MiB}}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
