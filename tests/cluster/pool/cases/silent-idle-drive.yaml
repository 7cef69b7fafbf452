# Nothing is asked of a drive, and still its node finds that it has stopped answering.
extends: ../small.yaml
vms: {db: {guest: {io: []}}}
timeline: [{at: 31s, fault: {disk: hv2/disk1, stuck: true, for: 40s}, as: silence}]
end: {at: 80s}
expect:
  - {within: 30s, after: silence.start, holds: hv2/disk1.pool-state == failed and prod/V.health == degraded}
  - prod/V.health == healthy
