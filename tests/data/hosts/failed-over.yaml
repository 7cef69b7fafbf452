name: a host that boots asks the replica before it starts a VM
networks: {lan: 1Gbit/s}
nodes: {n1..n2: {memory: 16MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: n1, memory: 1MiB, starts-with-node: true, disks: [1MiB], replica: {to: n2, first-copy: done}}
timeline:
  - {at: 5s, fault: {machine: n1, crash: true, for: 40s}}
  - {at: 6s, fail-over: {vm: db, how: unplanned}}
end: {at: 90s}
expect: [db.state == running, db.node == n2, db.restarts == 1]
