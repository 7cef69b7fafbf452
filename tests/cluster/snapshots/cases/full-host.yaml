# A neighbour wants all the memory. The VM keeps its own while a snapshot is applied, and is not
# turned off for one that does not fit. Later the neighbour's buffer is reclaimed for that one.
nodes:
  node1: {memory: 256MiB}
vms:
  web:
    node: node1
    memory: 128MiB
    dynamic-memory: {minimum: 32MiB}
    guest: {demand: 32MiB, content: {zero: 99%}}
    failover: {boot-time: 0s}
  db:
    node: node1
    memory: 64MiB
    dynamic-memory: {maximum: 1GiB, buffer: 500%}
    guest: {demand: {size: 64MiB, phases: [{at: 12s, for: 38s, size: 500MiB}]}}
timeline:
  - {at: 1s, snapshot: web, as: large}
  - {at: 20s, snapshot: web, as: small}
  - {at: 22s, snapshot: {vm: web, memory: false}, as: cold}
  - {at: 24s, apply-snapshot: {vm: web, name: large}, as: early}
  - {at: 26s, apply-snapshot: {vm: web, name: small}, as: same}
  - {at: 28s, apply-snapshot: {vm: web, name: cold}, as: boots}
  - {at: 60s, apply-snapshot: {vm: web, name: large}, as: late}
expect:
  - early.outcome == refused and same.outcome == succeeded and boots.outcome == succeeded
  - late.outcome == succeeded and web.state == running and web.longest-pause < 1s
