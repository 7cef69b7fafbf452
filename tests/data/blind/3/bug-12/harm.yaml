nodes:
  node1: {memory: 4GiB}
vms:
  web: {node: node1, memory: 1GiB, dynamic-memory: {maximum: 4GiB, buffer: 300%}, guest: {demand: 1GiB}}
  db: {node: node1, memory: 1GiB, running: false}
timeline:
  - {at: 30s, power: {machine: db, do: power-on}}
end: {at: 90s}
expect:
  - db.state == running
