# A move waits, for the array or for its turn, while its node is removed and joins again. Meanwhile the
# VM's next owner moves the disk to the same place. The old order must not empty it there.
name: a move is not carried on in the next incarnation of its node
extends: ../base.yaml
vary:
  to: [array/plain, office/Volume2]
  moves: [1, 2]
sans: {array: {path-timeout: 30s, luns: {second: 1GiB}}}
nodes:
  node1..node3: {disks: [1GiB, 1GiB], migration: {max-storage-moves: $moves}}
clusters:
  office: {heartbeat: {threshold: 3}, volumes: {Volume2: {lun: array/second, coordinator: node1}}}
vms:
  db:
    disks: [{size: 4MiB, place: office/Volume1, used: 64KiB}]
    guest: {io: [{writes: 30%, rate: 20/s, span: 64KiB, flush-every: 2}]}
  local: {node: node2, memory: 1MiB, disks: [{size: 4MiB, used: 2MiB}]}
timeline:
  - {at: 900ms, move-storage: {vm: local, to: node2/disk2, rate: 1Mbit/s}}
  - {at: 1s, fault: {link: node2/storage, down: true, for: 14s}}
  - {at: 1100ms, move-storage: {vm: db, to: $to}}
  - {at: 1200ms, fault: {link: node2/cluster, down: true, for: 11s}}
  - {at: 9s, move-storage: {vm: db, to: $to}, as: again}
end: {at: 30s}
expect:
  - again.outcome == succeeded and db.node != node2 and node2.quorum
  - db.state == running and db.restarts == 1 and db.io.failed == 0
accept: [failed-order/move-storage2]
