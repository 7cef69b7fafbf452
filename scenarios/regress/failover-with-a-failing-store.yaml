# The failover was forgotten before the host had stored that the VM is on.
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: n1, memory: 1MiB, disks: [1MiB], starts-with-node: true, replica: {to: n2, first-copy: done}}
timeline:
  - {at: 4s, fault: {machine: n2, store-errors: 100%, for: 30s}, as: o0}
  - {at: 5s, fail-over: {vm: db, how: planned}, as: o1}
  - {at: 30s, fault: {machine: n2, crash: true, for: 10s}, as: o2}
end: {at: 120s}
report: [db.state, db.node, db.restarts]
expect: [db.state == running]
