networks: {lan: 100Mbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms:
  app: {node: node1, memory: 8MiB, guest: {writers: [{pages: 8MiB, touch: 3000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: app, to: node2, policy: qemu}, as: move}
end: {when: move.end, then: 1s, at-most: 60s}
expect: [move.outcome == succeeded, app.state == running]
