name: a lost network, a lost member of a team or a reset of all streams costs little time
extends: world.yaml
vary:
  fault:
    - {link: [node1/smb2, node1/smb2/2], down: true}
    - {link: node2/smb1/2, down: true}
    - {connection: {from: node1, to: node2, port: 6600}, tcp-reset: true, for: 1ms}
networks:
  smb1..smb2: {rate: 1Gbit/s, team: 2}
sweep: {fault: $fault, at: each record of migration.round}
expect: [move.outcome == succeeded, move.total-time < 3s]
