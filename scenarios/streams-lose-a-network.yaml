# yaml-language-server: $schema=../docs/orrery.schema.json
# Four SMB streams use two networks. One network fails, and its streams reconnect over the other.
name: four streams lose a network
networks: {lan: 1Gbit/s, smb1..smb2: 1Gbit/s}
nodes:
  node1..node2: {memory: 8GiB, cores: 8, nics: [lan, smb1, smb2], migration: {transport: smb, streams: 4}}
vms:
  db: {node: node1, memory: 512MiB, guest: {content: {zero: 0%}, writers: [{pages: 128MiB, touch: 12000/s, order: uniform}]}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, over: [smb1, smb2]}, as: move}
  - {at: 1.7s, fault: {link: node2/smb2, down: true}}
end: {when: move.end, then: 1s, at-most: 1min}
expect:
  - move.outcome == succeeded
