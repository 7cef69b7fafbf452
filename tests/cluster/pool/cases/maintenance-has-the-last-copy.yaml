# Drives in maintenance that have missed nothing serve again when the other copy is lost (P13).
extends: ../life.yaml
vms: {db2: {guest: {io: [{rate: 5/s}]}}}
timeline:
  - {at: 5s, storage-maintenance: hv2}
  - {at: 8s, fault: {machine: hv4, crash: true}}
expect:
  - prod/B.health == degraded and db2.io.longest-stall < 10s
  - {never: prod/B.health == offline}
