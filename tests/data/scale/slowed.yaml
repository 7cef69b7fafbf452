# migration: move.total-time
# downtime: move.downtime
extends: base.yaml
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], guest: {dirty: {rate: 4MB/s, working-set: 400MiB}}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {at: 10.2s, fault: {link: node1/lan, rate: 100Mbit/s}}
