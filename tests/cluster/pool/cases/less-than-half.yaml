# S2: the same after a drive of the survivors has failed. Seven drives are too few, until the nodes are back.
extends: ../base.yaml
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 30s, fault: {machine: hv3, crash: true, for: 1min}, as: loss}
  - {at: 30s, fault: {machine: hv4, crash: true, for: 1min}}
end: {at: 3min}
expect:
  - prod/V.health == degraded and db.ledger.missing == 0
  - {within: 30s, after: loss.start, holds: prod.quorum and prod/V.health == offline}
