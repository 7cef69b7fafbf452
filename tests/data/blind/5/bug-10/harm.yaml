networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: local}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 2s, fault: {machine: n1, store-errors: 100%, for: 5s}}
  - {at: 3s, add-disk: {vm: db, size: 8MiB}, as: o}
end: {at: 20s}
expect:
  - o.outcome == failed
