networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB, 1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: n1/disk1}], guest: {ledgers: [{records: 3000, batch: 16, every: 400ms}]}, replica: {to: n2, every: 30s, first-copy: done}}
timeline:
  - {at: 2s, fault: {disk: n1/disk*, write-errors: 30%, for: 12s}}
  - {at: 35s, fail-over: {vm: db, how: planned}, as: o}
end: {at: 45s}
expect:
  - db.state == running
