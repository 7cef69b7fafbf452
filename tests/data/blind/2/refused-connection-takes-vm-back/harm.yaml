name: refused connection takes vm back
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: node1, memory: 4MiB}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {when: move.step == stop-copy, fault: {connection: {from: node1, to: node2, port: 6600}, tcp-refuse: true, for: 5s}}
  - {call: {machine: node2, name: rt_vm_resume}, fault: {connection: {from: node1, to: node2, port: 6600}, tcp-reset: true}}
end: {at: 20s}
expect: [web.state == running, web.node == node2]
