# yaml-language-server: $schema=../../docs/orrery.schema.json
# pve2 is back too late for a sync. So db returns to the disks that it left there, and loses all
# that it wrote on pve3.
name: both nodes of a replication job fail in turn
extends: worlds/zfs.yaml
timeline:
  - {at: 100s, fault: {machine: pve2, crash: true, for: 3min}}
  - {at: 5min, fault: {machine: pve3, crash: true, for: 3min}}
end: {at: 15min}
expect:
  - db.node == pve2 and db.failovers == 2 and db.away < 130s
  - db.replica.lost-records == 640 # 8 a second for 80 s
  - db.replica.to == pve3 and db.replica.health == normal
vms: {db: {failover: {boot-time: 0s}}}
