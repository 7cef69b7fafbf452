# copy: b.duration
extends: school.yaml
end: {at: 200s}
timeline:
  - {at: 6s, backup: c/A, as: b}
  - {at: 8s, export: lib, as: e}
  - {at: 15s, fault: {disk: box/disk1, latency: 150ms, for: 40s}}
