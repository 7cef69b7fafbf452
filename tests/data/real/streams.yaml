# The bandwidth limit makes the move last until its first network is gone.
name: a VM moves over SMB, and loses a network
networks:
  smb1..smb2: 1Gbit/s
nodes:
  node1..node2: {memory: 256MiB, nics: [smb1, smb2], migration: {transport: smb, streams: 4, compress: 2, compress-rate: 350MB/s, bandwidth: 20Mbit/s}}
vms:
  web: {node: node1, memory: 16MiB, guest: {content: {compressible: 30%}, writers: [{pages: 8MiB, touch: 50/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {at: 3s, fault: {link: node2/smb1, down: true}}
end: {when: move.end, then: 1s, at-most: 2min}
expect: [move.outcome == succeeded, web.node == node2]
