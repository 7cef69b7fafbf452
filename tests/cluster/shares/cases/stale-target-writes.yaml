# A write of a migration's target is on its way while a move fills the same file.
name: a late write of an abandoned target does not land on a share
extends: ../lone.yaml
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: filer/vms}, as: first}
  - {call: {machine: node2, name: rt_write, in: write_message}, nth: 32, fault: {link: node2/storage, delay: 25s, direction: from}}
  - {when: first.end, move-storage: {vm: db, to: filer/vms}, as: second}
end: {at: 200s}
expect:
  - first.outcome == failed and second.outcome == succeeded and db.ledger.missing == 0
