name: a migration has a slow and a fast network
networks: {slow: 100Mbit/s, fast: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [slow, fast], migration: {transport: smb, streams: 1}}
vms:
  db: {node: node1, memory: 64MiB, guest: {content: {zero: 0%}}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, over: [slow, fast]}, as: move}
end: {when: move.end, then: 1s, at-most: 2min}
expect:
  - move.outcome == succeeded and move.total-time < 2s
