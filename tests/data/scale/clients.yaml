# migration: move.total-time
# bytes: move.bytes-sent
# downtime: move.downtime
# client: ping.rtt.p50 users.latency.p50
# other: users.latency.max
extends: base.yaml
vms:
  web: {node: node1, memory: 1GiB, nics: [lan], guest: {dirty: 10MB/s}}
timeline:
  - {at: 0s, ping: {from: desk, to: web, every: 10ms}, as: ping}
  - {at: 0s, request: {from: desk, to: web, every: 10ms, response-size: 16KiB}, as: users}
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
