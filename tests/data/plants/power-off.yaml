name: a host loses power as soon as it has reported a power-off
nodes: {n1: {memory: 16MiB}}
vms:
  db: {node: n1, memory: 1MiB, starts-with-node: true}
timeline:
  - {at: 2s, power: {machine: db, do: power-off}, as: halt}
  - {when: halt.end, fault: {machine: n1, crash: true, for: 1s}}
end: {at: 5min}
