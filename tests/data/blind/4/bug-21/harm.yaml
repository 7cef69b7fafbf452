networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
vms:
  db: {node: n1, memory: 2MiB}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: n2}, as: m}
  - {when: m.step == stop-copy, fault: {machine: n1, store-full: true, for: 2s}}
end: {at: 30s}
expect:
  - db.state == running and m.end
