# Resuming a VM does not end the hang of its guest. It was reported as running again from that instant.
name: a guest that hangs is paused and resumed
nodes: {node1: {memory: 64MiB}}
vms: {db: {node: node1, memory: 1MiB}}
timeline:
  - {at: 2s, power: {machine: db, do: freeze}}
  - {at: 3s, power: {machine: db, do: pause}}
  - {at: 4s, power: {machine: db, do: resume}}
end: {at: 20s}
expect: [db.state == frozen, db.paused-for == 18s]
