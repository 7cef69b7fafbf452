# A node in storage maintenance can lose power unnoticed. A second one is refused.
extends: ../life.yaml
timeline:
  - {at: 2s, storage-maintenance: hv2, as: first}
  - {at: 4s, storage-maintenance: hv4/disk1, as: second}
  - {at: 8s, fault: {machine: hv2, crash: true, for: 10s}}
  - {at: 25s, checkup: {}}
  - {at: 35s, storage-maintenance: {disks: hv2, enable: false}}
end: {at: 55s}
expect:
  - {within: 1s, after: first.start, holds: hv2/disk1.pool-state == maintenance and prod/A.current-copies == 2}
  - {never: hv2/disk1.pool-state == retired}
  - second.outcome == refused and each(db*.io.longest-stall < 1s) and each(prod/*.health == healthy)
