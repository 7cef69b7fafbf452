nodes:
  n1: {memory: 4GiB}
vms:
  a: {node: n1, memory: 2GiB, dynamic-memory: {minimum: 128MiB, maximum: 2GiB}, guest: {demand: 128MiB}}
  db: {node: n1, memory: 1GiB}
timeline:
  - {at: 1s, power: {machine: db, do: power-off}}
  - {at: 2s, fault: {machine: n1, memory-pressure: 35%}}
  - {at: 3s, power: {machine: db, do: power-on}}
end: {at: 30s}
expect:
  - db.state == running
