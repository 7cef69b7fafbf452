networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: 256MiB, b: 256MiB}}
clusters:
  c: {nodes: n*, volumes: {v: {lun: array/a, coordinator: n2}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: c/v}], guest: {io: [{size: 128KiB, align: 4KiB, writes: 70%, rate: 10/s, span: 4MiB, flush-every: 2}]}, cluster: c}
timeline:
  - {at: 6s, backup: {volume: c/v, rate: 8Mbit/s}, as: bk}
  - {when: bk.end, restore: {vm: db, from: bk}, as: o}
end: {at: 40s}
expect:
  - db.state == running
  - o.outcome == succeeded
