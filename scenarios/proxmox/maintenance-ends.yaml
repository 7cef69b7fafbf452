# yaml-language-server: $schema=../../docs/orrery.schema.json
name: after maintenance, VMs without failback or with a partner stay where they are
extends: worlds/lab.yaml
clusters:
  lab:
    ha:
      rules:
        - {resources: [db, web], affinity: positive}
        - {resources: calm, nodes: {pve3: 2, pve2: 1}, strict: true}
vms:
  calm: {cluster: lab, node: pve3, memory: 4MiB, ha: {failback: false}}
  plain: {cluster: lab, node: pve3, memory: 4MiB}
timeline:
  - {at: 5s, drain: pve3, as: maintenance, outcome: succeeded}
  - {at: 30s, return: maintenance, outcome: succeeded}
end: {at: 90s}
expect:
  - plain.node == pve3
  - calm.node == pve2 and db.node != pve3 and web.node == db.node
