# A link fails in the second round. It returns when the source has given its stream up and has sent newer
# copies of its pages, but the target still listens.
name: a stream breaks, and delivers its pages late
policy: {silence-timeout: 2s, threshold: 0s, rounds: 4}
networks:
  smb1..smb2: 1Gbit/s
nodes:
  node1..node2: {memory: 256MiB, nics: [smb1, smb2], migration: {transport: smb, streams: 2, switch-over: 2s}}
vms:
  web: {node: node1, memory: 64MiB, guest: {writers: [{pages: 64MiB, touch: 2000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {when: move.rounds == 1, fault: {link: node2/smb1, down: true, for: 2500ms}}
expect: [move.outcome == succeeded]
