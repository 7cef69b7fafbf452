name: a power-off that its host cannot store is no success
nodes: {n1: {memory: 16MiB}}
vms:
  db: {node: n1, memory: 1MiB, starts-with-node: true}
timeline:
  - {at: 1s, fault: {machine: n1, store-errors: 100%, for: 20s}}
  - {at: 2s, power: {machine: db, do: power-off}, as: halt}
  - {at: 15s, fault: {machine: n1, crash: true, for: 1s}}
end: {at: 30s}
expect: [halt.outcome == failed, halt.cause == io-error, db.state == running]
