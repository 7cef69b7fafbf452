# After any `set-memory`, targets refused the configuration of a VM whose maximum exceeds the memory of all nodes.
name: a VM with a very high maximum migrates after set-memory
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan]}}
vms:
  web: {node: node1, memory: 1MiB, dynamic-memory: {maximum: 1TiB}}
  mail: {node: node1, memory: 1MiB, dynamic-memory: {minimum: 512KiB}}
timeline:
  - {at: 1s, set-memory: {vm: web, priority: 80}}
  - {at: 1s, set-memory: {vm: mail, maximum: 1GiB}}
  - {at: 2s, live-migrate: {vm: web, to: node2}}
  - {at: 2s, live-migrate: {vm: mail, to: node2}}
end: {at: 5s}
expect: [web.node == node2, mail.node == node2]
