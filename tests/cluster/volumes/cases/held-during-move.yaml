# A VM is paused for want of its volume before, during or after a move that takes about 3 s, and the
# volume comes back at various times. The hold must never resume a VM that the move has paused.
name: a volume is withdrawn and comes back around a live migration
extends: ../base.yaml
vary: {from: [500ms, 1900ms, 3s, 4s, 4800ms, 5s], for: [1200ms, 3s, 8s]}
timeline:
  - {at: 0s, fault: {link: node3/cluster, rate: 12Mbit/s}}
  - {at: 2s, live-migrate: {vm: db, to: node3}, outcome: any}
  - {at: $from, maintenance: {volume: office/Volume1, for: $for}}
end: {at: 17s}
expect:
  - db.state == running and db.io.failed == 0 and db.restarts == 0
