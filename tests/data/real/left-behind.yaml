name: neither a start nor a move takes a LUN from a VM that runs
extends: ../../cluster/luns/worlds/one-owner.yaml
sans: {array: {disks: [{size: 2GiB, model: flash, lazy-cache: false}]}}
timeline:
  - {at: 1s, quick-migrate: {vm: busy, to: h2}, as: move}
  - {at: 3s, power: {machine: idle, do: power-on}}
  - {at: 3s, move-storage: {vm: far, to: array/vms}, as: other}
end: {at: 8s}
expect: [move.outcome == succeeded, other.outcome == refused, busy.io.failed == 0, idle.state != running]
