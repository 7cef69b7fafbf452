# For `orrery fuzz`: hosts without a cluster are emptied with their disks, and start their VMs themselves.
name: standalone hosts with snapshots, growing disks and a replica
hard-guests: true
ranges:
  version: [2019, 2012-r2, 2025]
  format: [vhdx, fixed-vhdx]
  model: [flash, sas-7200]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  hv1..hv3: {memory: 16MiB, version: $version, nics: [lan], disks: [{size: 2GiB, model: $model}, 2GiB]}
  spare: {memory: 16MiB, version: $version, nics: [lan], disks: [2GiB]}
vms:
  web:
    node: hv1
    memory: 512KiB
    dynamic-memory: {minimum: 256KiB, maximum: 2MiB}
    disks: [{size: 2MiB, as: $format}, {size: 2MiB, as: $format, bus: scsi}]
    guest:
      demand: {size: 256KiB, phases: [{every: 9s, for: 4s, size: 1MiB}]}
      balloon: {after: 1s}
      ledgers: [{records: 64, batch: 1, every: 2s}, {disk: 2, records: 64, batch: 1, every: 2s}]
  db:
    node: hv1
    memory: 256KiB
    disks: [{size: 2MiB, as: $format, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
    replica: {to: spare, every: 30s, resync: {from: 0s, for: 24h}}
timeline:
  - {at: 1s, resize-disk: {vm: web, disk: 2, size: 3MiB}, outcome: succeeded}
  - {at: 2s, snapshot: web, outcome: succeeded}
  - {at: 3s, snapshot: db, outcome: succeeded}
  - {at: 5s, drain: {node: hv1, to: [hv2, hv3], storage: local}, as: out, outcome: succeeded}
  - {at: 14s, delete-snapshot: web, outcome: succeeded}
  - {at: 16s, return: {drain: out}, outcome: succeeded}
  - {at: 26s, apply-snapshot: db, outcome: succeeded}
end: {at: 30s}
expect:
  - web.state != paused and db.state != paused
  - web.ledger.missing == 0 and web.ledger.damaged == 0 and db.ledger.damaged == 0
  - db.state != running or db.replica.age < 3min
