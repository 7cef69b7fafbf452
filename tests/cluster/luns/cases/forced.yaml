name: an administrator takes a LUN from an owner that is silent, and from no other
extends: ../worlds/one-owner.yaml
vary:
  - {then: {at: 4s, fault: {machine: h2, crash: true}}, outcome: succeeded, idle: running}
  - {then: {at: 4s, fault: {machine: h2, crash: true, for: 14s}}, outcome: succeeded, idle: running}
  - {then: {at: 4s, shut-down: h2}, outcome: succeeded, idle: running}
  - {then: {at: 4s, power: {machine: busy, do: power-off}}, outcome: succeeded, idle: running}
  - {then: {at: 4s, power: {machine: far, do: power-off}}, outcome: failed, idle: powered-down}
timeline:
  - {at: 500ms, force-luns: idle, as: needless}
  - {at: 1s, live-migrate: {vm: busy, to: h2}}
  - $then
  - {at: 7s, force-luns: idle, as: force}
  - {when: force.end, power: {machine: idle, do: power-on}}
  - {at: 22s, power: {machine: busy, do: power-on}}
end: {at: 35s}
expect:
  - needless.outcome == refused and force.outcome == $outcome and idle.state == $idle
  - busy.io.failed == 0 and (h2.state != running or busy.ledger.missing == 0)
