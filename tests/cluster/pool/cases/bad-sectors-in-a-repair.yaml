# Each current copy has a bad sector in one region. The repair ends unless it is the same one; then a patch gives up.
extends: ../small.yaml
vary:
  - {second: 12800KiB, health: healthy, outcome: succeeded}
  - {second: 12400KiB, health: degraded, outcome: failed}
clusters:
  prod: {pool: {disks: hv*/disk*}, volumes: {V: {mirror: 3}}}
vms: {db: {disks: [{size: 16MiB, used: 16MiB, place: prod/V, as: fixed-vhd}]}}
timeline:
  - {at: 2s, fault: {disk: hv3/disk1, dead: true, for: 30s}}
  - {at: 25s, fault: {disk: hv1/disk1, start: 12400KiB, span: 512B, read-errors: 100%}}
  - {at: 25s, fault: {disk: hv2/disk1, start: $second, span: 512B, read-errors: 100%}}
  - {at: 40s, patch: {cluster: prod, nodes: [hv3], reboot: 10s, wait: 10s}, as: night}
end: {at: 90s}
expect: [prod/V.health == $health and night.outcome == $outcome]
