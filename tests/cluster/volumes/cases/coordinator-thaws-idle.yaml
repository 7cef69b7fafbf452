# The old coordinator has nothing to write, so it does not notice that its key was preempted. It must
# not strike its successor's key from the role.
extends: ../base.yaml
name: an idle coordinator thaws after another has claimed its role
vary:
  hang: [3300ms, 3600ms, 3900ms]
timeline:
  - {at: 200ms, move-volume: {volume: office/Volume1, to: node3}}
  - {at: 1s, fault: {machine: node3, freeze: true, for: $hang}}
  - {at: 1100ms, move-volume: {volume: office/Volume1, to: node1}, as: move}
  - {at: 7s, put-file: {volume: office/Volume1, path: new.iso, size: 4KiB}, as: put}
expect:
  - move.outcome == succeeded and put.outcome == succeeded and db.io.failed == 0
