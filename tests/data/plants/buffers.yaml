name: a VM starts on a host that another one's buffer fills
nodes:
  node1: {memory: 1GiB}
vms:
  db: {node: node1, memory: 256MiB, dynamic-memory: {maximum: 1GiB, buffer: 200%}, guest: {demand: 300MiB}}
  web: {node: node1, memory: 400MiB, running: false}
timeline:
  - {at: 50s, power: {machine: web, do: power-on}}
end: {at: 60s}
