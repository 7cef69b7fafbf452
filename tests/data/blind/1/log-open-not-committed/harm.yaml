name: log-open-not-committed
networks: {line: 100Mbit/s}
nodes:
  office: {memory: 1GiB, nics: [line], disks: [1GiB]}
  branch: {memory: 1GiB, nics: [line], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 1MiB
    stop-action: shut-down
    disks: [64MiB]
    guest: {ledgers: [{batch: 2, every: 500ms}]}
    replica: {to: branch, every: 5min, first-copy: done}
timeline:
  - {at: 10s, shut-down: {machine: office, for: 2s}}
  - {at: 20s, power: {machine: db, do: power-on}}
  - {at: 25s, fault: {machine: office, crash: true, for: 1s}}
  - {at: 30s, power: {machine: db, do: power-on}}
  - {at: 35s, replicate: {vm: db, do: now}}
  - {at: 45s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 55s}
expect: [db.state == running, db.ledger.missing == 0]
