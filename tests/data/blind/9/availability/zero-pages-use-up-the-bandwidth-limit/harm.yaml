name: a mostly empty VM migrates under a bandwidth limit
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan], migration: {bandwidth: 20Mbit/s}}
vms:
  db: {node: node1, memory: 128MiB, guest: {content: {zero: 98%}}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
end: {when: move.end, then: 1s, at-most: 3min}
expect:
  - move.outcome == succeeded and move.total-time < 10s
