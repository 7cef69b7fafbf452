# yaml-language-server: $schema=../../docs/orrery.schema.json
# Running HA resources move, four at a time, and come back. The stopped one stays.
name: maintenance mode
extends: worlds/lab.yaml
vms:
  app1..app4: {cluster: lab, node: pve3, memory: 32MiB}
  idle: {cluster: lab, node: pve3, memory: 4MiB, ha: stopped}
timeline:
  - {at: 5s, drain: pve3, as: enable}
  - {at: 30s, return: enable}
end: {at: 60s}
expect:
  - {within: 1s, after: enable.end, holds: app1.node == pve2 and app2.node == pve1}
  - each(app*.node == pve3) and each(app*.moves == 2) and db.moves == 2
  - always idle.owner != pve1 and idle.owner != pve2
