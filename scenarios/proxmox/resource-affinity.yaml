# yaml-language-server: $schema=../../docs/orrery.schema.json
# web and cache follow db. They may not join dns, although only db is in the rule with it.
name: partners follow a move, and rivals stay apart
extends: worlds/lab.yaml
clusters:
  lab:
    ha:
      rules:
        - {resources: [db, web], affinity: positive}
        - {resources: [web, cache], affinity: positive}
        - {resources: [db, dns], affinity: negative}
vms:
  cache: {cluster: lab, node: pve3, memory: 4MiB}
timeline:
  - {at: 5s, live-migrate: {vm: cache, to: pve1}, as: wrong}
  - {at: 15s, live-migrate: {vm: db, to: pve2}, as: move}
  - {at: 40s, fault: {machine: pve2, crash: true}}
end: {at: 180s}
expect:
  - wrong.outcome == refused
  - {within: 15s, after: move.end, holds: web.node == pve2 and cache.node == pve2}
  - db.node == pve3 and web.node == pve3 and cache.node == pve3
  - db.moves == 1 and web.moves == 1 and dns.moves == 0
