# S7: a three-way mirror bears failed drives in two nodes, but not in three.
extends: ../base.yaml
vary:
  - {third: hv2, health: degraded}
  - {third: hv3, health: offline}
timeline:
  - {at: 5s, fault: {disk: hv1/disk1, dead: true}}
  - {at: 5s, fault: {disk: hv1/disk2, dead: true}}
  - {at: 5s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 5s, fault: {disk: hv2/disk2, dead: true}}
  - {at: 5s, fault: {disk: $third/disk3, dead: true}}
  - {at: 5s, fault: {disk: $third/disk1, dead: true}}
expect:
  - prod.quorum and prod/V.health == $health and (prod/V.health == offline or db.ledger.missing == 0)
accept: [still-down/db]
