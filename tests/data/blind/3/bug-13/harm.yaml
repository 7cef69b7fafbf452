networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage], disks: [10GiB]}
vms:
  db: {node: node1, replica: {to: node2, every: 30s, first-copy: done}, memory: 16MiB, disks: [256MiB], guest: {ledgers: [{every: 200ms, batch: 2}]}}
timeline:
  - {call: {machine: node1, name: rt_alloc, in: make_room}, nth: 2, fault: {machine: node1, call-fails: true}}
  - {at: 100s, fail-over: {vm: db, how: planned}, as: out}
end: {at: 130s}
expect:
  - db.io.failed == 0
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
