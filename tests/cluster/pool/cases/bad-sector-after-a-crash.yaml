# After a crash a region is made equal before it is read. A sector that is bad on all copies fails only its own reads.
extends: ../small.yaml
timeline:
  - {at: 25s, fault: {disk: hv1/disk1, start: 12400KiB, span: 512B, read-errors: 100%}}
  - {at: 25s, fault: {disk: hv2/disk1, start: 12400KiB, span: 512B, read-errors: 100%}}
  - {at: 30s, fault: {machine: hv1, crash: true, for: 1s}}
end: {at: 100s}
expect: [db.state == running and db.io.failed < 3]
