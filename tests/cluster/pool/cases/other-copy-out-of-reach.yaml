# The drive of hv2 has missed nothing yet, but the next write would drop it. So that of hv1 is not pulled.
extends: ../small.yaml
vms:
  db: {guest: {io: [{writes: 0%, rate: 8/s}]}}
timeline:
  - {at: 30s, fault: {link: hv2/lan, down: true, for: 25s}}
  - {at: 50s, replace-disk: hv1/disk1, as: early}
  - {at: 80s, replace-disk: hv1/disk1, as: late}
end: {at: 100s}
expect:
  - early.outcome == refused and late.outcome == succeeded and prod/V.health == healthy
