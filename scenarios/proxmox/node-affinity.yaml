# yaml-language-server: $schema=../../docs/orrery.schema.json
# db goes to the next priority and comes back. web does not fail back, and the strict rule keeps
# licence off until its node is back.
name: node affinity has priorities, strictness and failback
extends: worlds/lab.yaml
clusters:
  lab:
    ha:
      rules:
        - {resources: [db, web], nodes: {pve3: 2, pve1: 1}}
        - {resources: licence, nodes: {pve3: 0}, strict: true}
vms:
  web: {ha: {failback: false}}
  licence: {cluster: lab, node: pve3, memory: 4MiB}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true, for: 200s}, as: crash}
end: {at: 240s}
expect:
  - {within: 123s, after: crash.start, holds: db.node == pve1}
  - db.node == pve3 and db.moves == 1
  - web.node == pve1 and web.moves == 0
  - licence.node == pve3 and licence.state == running and licence.away > 199s
