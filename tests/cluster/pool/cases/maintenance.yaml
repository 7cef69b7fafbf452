# S5 and S6: a node is drained, restarted and resumed. The volume stays online, and until it is repaired no other node can be drained.
extends: ../base.yaml
timeline:
  - {at: 5s, drain: hv2, as: first}
  - {when: first.end, power: {machine: hv2, do: power-off}}
  - {at: 30s, drain: hv3, as: while-away}
  - {at: 40s, power: {machine: hv2, do: power-on}}
  - {when: prod/V.health == repairing and hv2.state == running, drain: hv3, as: while-repaired}
  - {at: 60s, resume-node: hv2}
  - {at: 70s, drain: hv3, as: afterwards}
vms:
  db: {guest: {io: [{start: 16MiB, rate: 2/s, writes: 100%}]}}
end: {at: 80s}
expect:
  - first.outcome == succeeded and while-away.outcome == failed and while-repaired.outcome == failed
  - afterwards.outcome == succeeded and prod/V.health == healthy and prod/V.repaired > 0B
  - db.io.failed == 0 and db.ledger.missing == 0 and db.io.longest-stall < 20s
  - {never: db.state != running}
