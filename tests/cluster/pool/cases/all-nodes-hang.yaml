# A mirror with all its drives is offline without a cluster. A drive that dies in maintenance has failed.
extends: ../life.yaml
timeline:
  - {at: 2s, fault: {machine: hv1..hv4, freeze: true, for: 2s}}
  - {when: prod/A.health == offline, delay: 5s, storage-maintenance: hv2}
  - {at: 10s, fault: {disk: hv2/disk1, dead: true}}
expect:
  - hv2/disk1.pool-state == failed and hv2/disk2.pool-state == maintenance
