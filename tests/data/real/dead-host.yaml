name: a host comes back after its VM was taken from it
extends: ../hosts/dead-world.yaml
timeline:
  - {at: 2s, fault: {machine: h1, crash: true, for: 12s}}
  - {at: 3s, force-luns: {vm: db, to: h2}, as: take}
  - {when: take.end, power: {machine: db, do: power-on}}
end: {at: 18s}
expect: [take.outcome == succeeded, db.node == h2, other.state == running, db.ledger.missing == 0]
