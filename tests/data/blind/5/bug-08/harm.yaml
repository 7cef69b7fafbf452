networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 8GiB, version: 2016, nics: [lan, st], disks: [1GiB, 1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: n1/disk1}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 2s, move-storage: {vm: db, to: n1/disk2}}
  - {at: 8s, move-storage: {vm: db, to: n1/disk1}}
  - {at: 14s, move-storage: {vm: db, to: n1/disk2}, as: o}
end: {at: 90s}
expect:
  - db.state == running
  - o.outcome == succeeded
