# The only current copy cannot read a sector of its marks. The next coordinator takes them for set.
extends: ../small.yaml
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true, for: 30s}}
  - {at: 25s, fault: {disk: hv1/disk1, start: 4KiB, span: 512B, read-errors: 100%}}
  - {at: 26s, move-volume: {volume: prod/V, to: hv3}}
end: {at: 45s}
expect: [prod/V.health == healthy and db.io.failed == 0]
