thresholds: {replica-request: 64KiB}
networks: {line: 100Mbit/s}
nodes: {office: {memory: 1GiB, nics: [line], disks: [4GiB]}, branch: {memory: 1GiB, nics: [line], disks: [4GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [256MiB]
    guest:
      io: [{writes: 100%, rate: 7/s, start: 32MiB, span: 16KiB}]
      ledgers: [{records: 2048, batch: 8, every: 200ms}]
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 40s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 45s}
expect: [over.outcome == succeeded, db.ledger.missing == 0]
