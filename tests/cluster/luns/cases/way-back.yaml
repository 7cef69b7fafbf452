name: a VM that was left behind starts as soon as nothing uses its LUN elsewhere
extends: ../worlds/one-owner.yaml
vary:
  keeps: [true, false]
  then:
    switched-off: {at: 4s, power: {machine: busy, do: power-off}}
    owner-reboots: {at: 4s, fault: {machine: h2, crash: true, for: 1s}}
    returns: {at: 4s, live-migrate: {vm: busy, to: h1}}
    moves-its-disk: {at: 4s, move-storage: {vm: busy, to: h2/disk1}}
    takes-its-disk: {at: 4s, live-migrate: {vm: busy, to: h3, storage: local}}
sans: {array: {keeps-reservations: $keeps}}
timeline:
  - {at: 1s, live-migrate: {vm: busy, to: h2}}
  - {at: 2s, fault: {machine: h1, crash: true, for: 1s}}
  - $then
  - {at: 6s, fault: {machine: array, crash: true, for: 100ms}}
  - {at: 8s, power: {machine: idle, do: power-on}}
end: {at: 30s}
expect: [idle.state == running, idle.io.failed == 0 and busy.io.failed == 0]
