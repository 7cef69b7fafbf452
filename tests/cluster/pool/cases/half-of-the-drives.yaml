# S1: two of four nodes fail at once. Half of the drives and the owner remain, so the pool stays.
extends: ../base.yaml
vary: {first: [hv1, hv2]}
timeline:
  - {at: 5s, fault: {machine: $first, crash: true}}
  - {at: 5s, fault: {machine: hv3, crash: true}}
end: {at: 6min}
expect:
  - prod.quorum and prod/V.health == degraded
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0
