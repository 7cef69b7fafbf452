# S3: two of three nodes fail in turn. The cluster stays, thanks to its witness, and the pool does not.
extends: ../base.yaml
clusters:
  prod: {version: 2022, nodes: [hv1, hv2, hv3], pool: {disks: [hv1/disk*, hv2/disk*, hv3/disk*]}}
timeline:
  - {at: 5s, fault: {machine: hv3, crash: true}, as: first}
  - {at: 1min, fault: {machine: hv2, crash: true}, as: second}
end: {at: 2min}
expect:
  - prod.quorum and prod/V.health == offline
  - {within: 0s, after: second.start, holds: db.ledger.missing == 0}
  - {within: 30s, after: first.start, holds: prod/V.health == degraded}
accept: [early-end]
