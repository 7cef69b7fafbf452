# One copy is away, and the other dies meanwhile. The first is still current when it returns, unless it has missed a write.
extends: ../small.yaml
vary:
  - {writes: 0%, health: degraded}
  - {writes: 50%, health: offline}
vms: {db: {guest: {io: [{writes: $writes, rate: 2/s}]}}}
timeline:
  - {at: 2s, fault: {machine: hv2, crash: true, for: 30s}}
  - {at: 20s, fault: {disk: hv1/disk1, dead: true}}
end: {at: 50s}
expect: [prod/V.health == $health and db.io.failed == 0]
accept: [still-down/db]
