# A dead drive is rebuilt on the others while its slabs are written, and its successor gets its share back.
extends: ../life.yaml
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true}, as: death}
  - {at: 30s, replace-disk: hv2/disk1}
end: {at: 50s}
expect:
  - {within: 25s, after: death.start, holds: hv2/disk1.pool-state == retired and each(prod/*.health == healthy)}
  - hv2/disk1.pool-allocated >= 38MiB and each(prod/*.health == healthy) and each(db*.io.longest-stall < 1s)
