# The old coordinator has unmounted in time, and so does not notice that its key is preempted. When it
# is heard again, it must not strike its successor's key from the role.
extends: ../base.yaml
name: a coordinator gives up a role that another has claimed
vary:
  from: [1000900us, 1001000us, 1001100us, 1001200us]
timeline:
  - {at: 200ms, move-volume: {volume: office/Volume1, to: node3}}
  - {at: 1s, move-volume: {volume: office/Volume1, to: node2}, as: move}
  - {at: $from, fault: {link: node3/cluster, loss: 100%, direction: from, for: 3200ms}}
  - {at: 7s, put-file: {volume: office/Volume1, path: new.iso, size: 4KiB}, as: put}
expect:
  - move.outcome == succeeded and put.outcome == succeeded and db.io.failed == 0
