networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: {size: 256MiB, shared: true}, b: 256MiB}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: array/a}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 5s, fault: {disk: array/disk1, stuck: true, for: 12s}}
  - {at: 6s, live-migrate: {vm: db, to: n2}}
  - {at: 30s, restart: db, as: o}
end: {at: 100s}
expect:
  - db.state == running
  - o.outcome == succeeded
