name: a lone host reboots after orders for the power and the memory of its VM
nodes: {node1: {memory: 64MiB}}
vms:
  db: {node: node1, memory: 4MiB, starts-with-node: true, dynamic-memory: {minimum: 2MiB, maximum: 8MiB}}
  web: {node: node1, memory: 1MiB, starts-with-node: true}
timeline:
  - {at: 1s, power: {machine: web, do: power-off}}
  - {at: 2s, power: {machine: web, do: power-on}}
  - {at: 3s, set-memory: {vm: db, maximum: 16MiB}}
  - {at: 10s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 12s, checkup: {new-order: false}}
end: {at: 10min}
