# The VM was shut down while the replica still merged the cut before. The replica said that it was
# busy, and the primary waited a whole second before it sent the last changes.
name: a planned failover meets a merge
networks: {line: 100Mbit/s}
nodes: {office: &node {memory: 1GiB, nics: [line], disks: [10GiB]}, branch: *node}
vms:
  db:
    node: office
    memory: 16MiB
    disks: [{size: 1GiB, used: 0B}]
    guest: {ledgers: [{records: 64, batch: 1, every: 200ms}]}
    replica: {to: branch, every: 30s}
    failover: {boot-time: 0s}
timeline:
  - {at: 40s, fail-over: {vm: db, how: planned}, as: move}
end: {when: move.end, then: 2s, at-most: 2min}
expect: [move.outcome == succeeded, move.downtime < 100ms, db.ledger.missing == 0]
