# A drive has died, and the pool has not noticed yet. The other copy is not pulled, and nothing counts as repaired.
extends: ../small.yaml
vms: {db: {guest: {io: [{writes: 0%, rate: 2/s}]}}}
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 4s, replace-disk: hv1/disk1, as: swap}
  - {at: 12s, fault: {machine: hv1, crash: true, for: 1s}}
end: {at: 50s}
expect: [swap.outcome != succeeded and prod/V.health == degraded and prod/V.repaired == 0B]
