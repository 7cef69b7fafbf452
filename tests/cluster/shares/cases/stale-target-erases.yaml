# The target of a migration hangs before it makes its empty disk. It wakes when a move has put the
# VM's disk into that very file.
name: an abandoned target removes no disk from a share
extends: ../lone.yaml
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: filer/vms}, as: first}
  - {call: {machine: node2, name: rt_alloc, in: open_folder}, fault: {machine: node2, freeze: true, for: 15s}}
  - {when: first.end, move-storage: {vm: db, to: filer/vms}, as: second}
end: {at: 20s}
expect:
  - first.outcome == failed and second.outcome == succeeded and db.ledger.missing == 0
