name: a saved VM that is refused its LUN keeps its memory for a later start
extends: ../worlds/one-owner.yaml
vms:
  idle: {running: true, stop-action: save}
timeline:
  - {at: 1s, shut-down: {machine: h1, for: 1s}}
  - {at: 5s, power: {machine: busy, do: power-on}}
  - {at: 6s, live-migrate: {vm: busy, to: h2}, as: move}
  - {at: 8s, power: {machine: idle, do: power-on}}
  - {at: 14s, live-migrate: {vm: busy, to: h1}}
  - {at: 16s, power: {machine: idle, do: power-on}}
end: {at: 20s}
expect:
  - move.outcome == succeeded
  - idle.state == running and busy.io.failed == 0
  - {sequence: [move.end, {record: owner.restored}]}
