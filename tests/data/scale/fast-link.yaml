# migration: move.total-time
# bytes: move.bytes-sent
# downtime: move.downtime
extends: base.yaml
networks: {lan: {rate: 25Gbit/s, mtu: 9000B}}
vms:
  web: {node: node1, memory: 4GiB, nics: [lan], guest: {dirty: {rate: 200MB/s, working-set: 1GiB}}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
