# yaml-language-server: $schema=../../docs/orrery.schema.json
# pve3 is off for five minutes.
name: the four shutdown policies
extends: worlds/lab.yaml
vary:
  - {policy: conditional, node: pve3, moves: 0, least: 300s, most: 310s}
  - {policy: freeze, node: pve3, moves: 0, least: 300s, most: 310s}
  - {policy: failover, node: pve2, moves: 0, least: 68s, most: 75s}
  - {policy: migrate, node: pve3, moves: 2, least: 0s, most: 1s}
clusters:
  lab: {ha: {shutdown-policy: $policy}}
timeline:
  - {at: 10s, shut-down: {machine: pve3, for: 5min}}
end: {at: 340s}
expect:
  - db.node == $node and db.moves == $moves and db.state == running
  - db.away >= $least and db.away < $most
