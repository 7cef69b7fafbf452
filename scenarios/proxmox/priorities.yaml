# yaml-language-server: $schema=../../docs/orrery.schema.json
name: VMs are recovered by priority, and only those with failback return
extends: worlds/lab.yaml
clusters:
  lab:
    ha:
      rules:
        - {resources: [db, web], nodes: {pve3: 3, pve1: 2, pve2: 1}}
vms:
  web: {ha: {failback: false}, failover: {boot-time: 0s}}
  db: {failover: {boot-time: 0s}}
timeline:
  - {at: 20s, fault: {machine: pve3, crash: true, for: 150s}}
end: {at: 6min}
expect:
  - db.node == pve3 and web.node == pve1
  - db.away < 130s and web.away < 130s
