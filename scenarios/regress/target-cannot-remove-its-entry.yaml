# The store of hv2 fails when it is to forget the arrival of db. The entry stayed, so after a reboot hv2 took db for its
# own, although that had moved on.
name: target cannot remove its entry
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  hv1..hv2: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
vms:
  db:
    node: hv1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: vhdx, bus: scsi}]
    replica: {to: dr, every: 30s, points: 1, as: vhdx}
timeline:
- {at: 1s, live-migrate: {vm: db, to: hv2, storage: local}}
- {at: 7s, fail-over: {vm: db, how: planned}}
- {at: 10s, fail-over: {vm: db, how: planned}}
- {at: 12s, live-migrate: {vm: db, to: hv1, storage: local}}
- {call: {machine: hv2, name: rt_store_remove, in: migration_journal_remove, task: migration-visitor, object: migration/*, after: storage.placed}, fault: {machine: hv2, call-fails: true, for: 1s}}
- {at: 17s, fault: {machine: hv2, crash: true, for: 90ms}}
end: {at: 20s}
