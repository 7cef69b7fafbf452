# S4, S7: the target of a migration hangs before it opens the file, or while it fills it. A move takes
# the file at once, and the target does not disturb the VM when it wakes.
name: an abandoned target keeps no file of an SMB share, and takes none
extends: ../lone.yaml
vary:
  continuous: [true, false]
  hang:
    early: {call: {machine: node2, name: rt_alloc, in: open_folder}, fault: {machine: node2, freeze: true, for: 30s}}
    late: {call: {machine: node2, name: rt_write, in: write_message}, nth: 32, fault: {machine: node2, freeze: true, for: 30s}}
file-servers: {filer: {shares: {vms: {protocol: smb, continuous: $continuous}}}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: filer/vms}, as: first}
  - $hang
  - {when: first.end, move-storage: {vm: db, to: filer/vms}, as: second}
end: {at: 40s}
expect:
  - first.outcome == failed and second.outcome == succeeded and second.end < 30s
  - db.ledger.missing == 0 and db.io.longest-stall < 6s and db.io.lost-handles == 0
