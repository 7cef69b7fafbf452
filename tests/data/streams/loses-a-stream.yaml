name: any one stream may break
extends: world.yaml
vary:
  nth: [1, 2, 3]
  compress: [0, 4]
nodes:
  node1..node2: {migration: {transport: tcp, streams: 3, compress: $compress}}
sweep:
  fault: {connection: {from: node1, to: node2, port: 6600, nth: $nth}, tcp-reset: true, for: 1ms}
  at: each record of migration.round
expect: [move.outcome == succeeded, move.total-time < 1s]
