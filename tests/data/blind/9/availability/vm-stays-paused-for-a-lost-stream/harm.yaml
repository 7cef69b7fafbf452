name: streams lose a network during stop-and-copy
networks: {smb1..smb2: 100Mbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [smb1, smb2], migration: {transport: smb, streams: 2}}
vms:
  db: {node: node1, memory: 8MiB, guest: {content: {zero: 0%}, writers: [{pages: 2MiB, touch: 5000/s}]}}
policy: {silence-timeout: 30s, rounds: 2}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, over: [smb1, smb2]}, as: move}
  - {when: move.step == stop-copy, fault: {link: node2/smb2, loss: 100%}}
end: {when: move.end, then: 1s, at-most: 2min}
expect:
  - move.outcome == succeeded and move.downtime < 5s
