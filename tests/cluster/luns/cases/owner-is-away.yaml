name: a LUN stays with the VMs that live on it while their node says nothing
extends: ../worlds/one-owner.yaml
vary:
  away:
    never-used: {at: 0s, power: {machine: busy, do: power-off}}
    crashed: {at: 1s, fault: {machine: h1, crash: true}}
    off-at-once: {at: 0s, fault: {machine: h1, crash: true}}
    hangs: {at: 1s, fault: {machine: h1, freeze: true, for: 35s}}
    only-saved-state: {at: 1s, remove-disk: busy}
timeline:
  - $away
  - {at: 3s, move-storage: {vm: far, to: array/vms}, as: move}
  - {at: 4s, live-migrate: {vm: far, to: h2, storage: array/vms}, as: migration}
end: {at: 6s}
expect: [move.outcome == refused, migration.outcome == refused, far.io.failed == 0]
