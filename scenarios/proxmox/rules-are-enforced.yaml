# yaml-language-server: $schema=../../docs/orrery.schema.json
# The cluster moves VMs that begin in the wrong place. A VM whose only node has its rival stays off.
name: rules hold all the time
extends: worlds/lab.yaml
clusters:
  lab:
    ha:
      rules:
        - {resources: [dns, db, mail], affinity: negative}
        - {resources: web, nodes: {pve1: 0}, strict: true}
vms:
  mail: {cluster: lab, node: pve3, memory: 4MiB}
timeline:
  - {at: 30s, fault: {machine: pve2, crash: true}}
end: {at: 170s}
expect:
  - web.node == pve1 and web.moves == 1
  - db.moves == 1 and db.group == pending and mail.node == pve3
