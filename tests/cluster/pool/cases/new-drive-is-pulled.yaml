# A drive is swapped while copies move to it, and is current again before the batch ends (P10).
extends: ../life.yaml
clusters: {prod: {pool: {added-later: hv4/disk2, repair-rate: 1MB/s, region: 1MiB, repair-depth: 1}}}
vms: {db1: {guest: {io: [{rate: 5/s}]}}, db2: {guest: {io: [{rate: 5/s}]}}}
timeline:
  - {at: 2s, add-to-pool: hv4}
  - {at: 4300ms, replace-disk: hv4/disk2}
expect:
  - {always: each(prod/*.health == healthy)}
  - hv4/disk2.pool-allocated >= 38MiB
