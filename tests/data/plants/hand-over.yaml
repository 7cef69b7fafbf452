# A coordinator is drained during a backup, a volume moves, and its next coordinator shuts down.
extends: ../../cluster/volumes/hand-over.yaml
timeline:
  - {at: 2s, backup: {volume: c/Lun, rate: 2MB/s}}
  - {at: 3s, drain: n1}
  - {at: 14s, move-volume: {volume: c/Lun, to: n3}}
  - {at: 20s, shut-down: n3}
