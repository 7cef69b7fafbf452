networks: {line: 100Mbit/s}
nodes: {office: {memory: 1GiB, nics: [line], disks: [4GiB]}, branch: {memory: 1GiB, nics: [line], disks: [4GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [64MiB]
    guest: {ledgers: [{records: 512, batch: 1, every: 1min}]}
    replica: {to: branch, every: 15min, points: 4, first-copy: done}
timeline:
  - {at: 170min, fault: {machine: office, crash: true}}
  - {at: 171min, fail-over: {vm: db, how: unplanned, point: 2}, as: over}
end: {at: 173min}
expect: [over.outcome == succeeded, db.ledger.damaged == 0, db.ledger.missing == db.replica.lost-records]
