# For `orrery fuzz`: a VM with disks of its own goes from host to host, fails over, and comes home.
name: a replicated VM never rests
hard-guests: true
ranges:
  format: [vhdx, part, fixed-vhd]
  linger: [0s, 2s]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  hv1..hv2:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 2GiB, model: flash}]
    migration: {clean-up: $linger, setup: $linger}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
vms:
  db:
    node: hv1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: $format}, {size: 1MiB, as: $format, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 3s}, {disk: 2, records: 64, batch: 1, every: 4s}]}
    replica: {to: dr, every: 30s, points: 1, as: $format}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: hv2, storage: local}, outcome: succeeded}
  - {at: 7s, fail-over: {vm: db, how: planned}, outcome: succeeded}
  - {at: 10s, fail-over: {vm: db, how: planned}, outcome: succeeded}
  - {at: 12s, live-migrate: {vm: db, to: hv1, storage: local}, outcome: succeeded}
end: {at: 18s}
expect:
  - db.state != paused
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.state != running or db.replica.age < 3min
