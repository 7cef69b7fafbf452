# yaml-language-server: $schema=../../docs/orrery.schema.json
# The last sync is at 60 s. The job reverses when it is retried, after pve2 is back.
name: HA starts a replicated VM from its copy
extends: worlds/zfs.yaml
timeline:
  - {at: 100s, fault: {machine: pve2, crash: true, for: 3min}}
end: {at: 11min}
expect:
  - db.node == pve3 and db.away < 130s
  - db.replica.lost > 39s and db.replica.lost < 41s
  - db.replica.to == pve2 and db.replica.health == normal
vms: {db: {failover: {boot-time: 0s}}}
