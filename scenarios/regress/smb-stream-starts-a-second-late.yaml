# All streams over the second network connect at once. ARP kept only three of their SYNs, so the
# other streams waited for a retransmission.
name: all SMB streams connect at the first attempt
vary: {streams: [8, 16]}
networks: {smb1..smb2: 100Mbit/s}
nodes:
  node1..node2: {memory: 1GiB, cores: 8, nics: [smb1, smb2], migration: {transport: smb, streams: $streams}}
vms:
  web: {node: node1, memory: 32MiB}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
expect: [move.outcome == succeeded, move.timeouts == 0]
