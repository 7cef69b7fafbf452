name: the first network of a migration loses all frames
networks: {first: 1Gbit/s, second: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [first, second]}}
vms:
  db: {node: node1, memory: 1MiB}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, over: [first, second]}, as: there}
  - {at: 3s, fault: {link: node1/first, loss: 100%}}
  - {at: 4s, live-migrate: {vm: db, to: node1, over: [first, second]}, as: back}
end: {at: 60s}
expect:
  - back.outcome == succeeded
