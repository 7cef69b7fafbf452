# yaml-language-server: $schema=../../docs/orrery.schema.json
# The HA manager moves web, and the administrator moves wiki and test, which have no HA.
name: in a patch night a container restarts twice, and a VM without HA runs on
extends: worlds/lab.yaml
clusters:
  lab: {bulk-migrate: true}
vms:
  web: {migration: restart, failover: {boot-time: 8s}}
  wiki: {cluster: lab, node: pve3, memory: 4MiB, ha: ignored, migration: restart, failover: {boot-time: 8s}}
  test: {cluster: lab, node: pve3, memory: 4MiB, ha: ignored}
timeline:
  - {at: 5s, patch: {cluster: lab, nodes: [pve3], reboot: 30s}, as: night}
end: {at: 2min}
expect:
  - night.outcome == succeeded and night.moved == 8
  - each(vms/w*.restarts == 2) and each(vms/w*.failovers == 0) and each(vms/w*.node == pve3)
  - each(vms/w*.away >= 8s) and each(vms/w*.away < 9s)
  - test.restarts == 0 and test.moves == 2 and test.node == pve3
