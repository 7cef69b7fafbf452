# A full pool rebuilds what it has room for, and stays degraded.
extends: ../life.yaml
clusters: {prod: {volumes: {A: {size: 200MiB}}}}
timeline: [{at: 2s, fault: {disk: hv2/disk1, dead: true}}]
expect:
  - hv2/disk1.pool-state == retired and prod/A.health == degraded and prod.pool-free < 8MiB
