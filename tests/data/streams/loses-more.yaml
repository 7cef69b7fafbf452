name: SMB falls back on a slower network, and TCP does not
extends: world.yaml
vary:
  - {transport: smb, links: node2/smb*, outcome: succeeded}
  - {transport: smb, links: node2/*,    outcome: failed}
  - {transport: tcp, links: node2/smb1, outcome: failed}
nodes:
  node1..node2: {migration: {transport: $transport, streams: 4}}
timeline:
  - {when: move.rounds == 1, fault: {link: $links, down: true}}
expect: [move.outcome == $outcome, web.state == running]
