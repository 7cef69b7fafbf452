# Two drives die together. The two-way mirror is lost, and does not hold up the other.
extends: ../life.yaml
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 2s, fault: {disk: hv4/disk1, dead: true}}
end: {at: 50s}
expect:
  - prod/A.health == healthy and prod/B.health == offline
accept: [still-down/db2]
