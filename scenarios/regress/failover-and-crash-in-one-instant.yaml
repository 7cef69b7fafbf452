# The oracle `orders` overlooked an order of the same instant, and said that the VM was still running.
name: a VM stops just as its unplanned failover is ordered
vary: {verb: [crash, power-off]}
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [2MiB], replica: {to: node2, every: 30s, first-copy: done}}
timeline:
  - {at: 12s, fail-over: {vm: db, how: unplanned}}
  - {at: 12s, power: {machine: db, do: $verb}}
end: {at: 20s}
expect: [db.node == node2, db.state == running]
