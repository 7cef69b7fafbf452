networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: local}, {size: 32MiB}], guest: {io: [{disk: 2, size: 1KiB, writes: 50%, rate: 10/s, span: 64KiB, flush-every: 2}]}, replica: {to: n2, every: 30s, first-copy: done}}
timeline:
  - {at: 10s, fail-over: {vm: db, how: planned}, as: o}
end: {at: 30s}
expect:
  - db.state == running
  - o.outcome == succeeded
