networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: local}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 2s, snapshot: db, as: s1}
  - {at: 4s, snapshot: db, as: s2}
  - {at: 6s, snapshot: db, as: s3}
  - {at: 8s, delete-snapshot: {vm: db, name: s2, subtree: true}}
  - {at: 14s, apply-snapshot: {vm: db, name: s1}, as: o}
end: {at: 20s}
expect:
  - db.state == running
  - o.outcome == succeeded
