# However a coordinator leaves in order, it unmounts first, and guests wait only for the times of the LUN.
name: $how
vary:
  - {how: drain, order: {at: 5s, drain: n1, as: leave}}
  - {how: shutdown, order: {at: 5s, shut-down: n1, as: leave}}
  - {how: reboot, order: {at: 5s, shut-down: {machine: n1, for: 5s}, as: leave}}
  - {how: patch, order: {at: 5s, patch: {cluster: c, nodes: [n1], reboot: 5s}, as: leave}}
  - {how: eviction, order: {at: 5s, evict: n1, as: leave}}
extends: ../hand-over.yaml
timeline: [$order]
expect:
  - leave.outcome == succeeded
  - c/Lun.longest-takeover >= 3s and c/Lun.longest-takeover < 3500ms
  - c/Mirror.longest-takeover >= 1s and c/Mirror.longest-takeover < 1500ms
  - db.io.longest-stall >= 2500ms and db.io.longest-stall < 3500ms and db.restarts == 0
