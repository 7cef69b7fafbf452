# A drain fails if all other nodes are paused. A shutdown gives them the volumes nevertheless.
extends: ../hand-over.yaml
timeline:
  - {at: 3s, pause-node: n2}
  - {at: 3s, pause-node: n3}
  - {at: 4s, drain: n1, as: empty}
  - {at: 5s, shut-down: n1, as: leave}
expect:
  - empty.outcome == failed and empty.cause == no-target and leave.outcome == succeeded
  - reaches: a node gives a volume away before it leaves
