# For `orrery fuzz`: a VM outside of any cluster, with two disks, is replicated over two hops, moves and fails over.
name: extended replication with lazy caches
hard-guests: true
ranges:
  format: [part, vhd]
  keeps: [subset, prefix]
networks: {lan: 100Mbit/s, wan: {rate: 1Mbit/s, delay: 15ms}}
nodes:
  home1..home2: {memory: 32MiB, nics: [lan, wan], disks: [{size: 512MiB, model: sas-7200, lazy-cache: true, keeps: $keeps}]}
  near: {memory: 32MiB, nics: [wan], disks: [{size: 512MiB, model: flash, lazy-cache: true, keeps: $keeps}]}
  far: {memory: 32MiB, nics: [wan], disks: [{size: 512MiB, model: sas-7200, lazy-cache: true}]}
vms:
  db:
    node: home1
    memory: 128KiB
    disks: [{size: 2MiB, as: $format}, {size: 2MiB, bus: scsi}]
    guest:
      ledgers: [{records: 64, batch: 2, every: 2s}, {disk: 2, records: 64, batch: 1, every: 3s}]
    replica: {to: near, every: 30s, points: 2, as: $format, extend: {to: far, every: 5min}}
timeline:
  - {at: 10s, snapshot: db, outcome: succeeded}
  - {at: 29s, live-migrate: {vm: db, to: home2, over: [lan], storage: local}, outcome: succeeded}
  - {at: 40s, delete-snapshot: db, outcome: succeeded}
  - {at: 50s, fail-over: {vm: db, to: replica, how: test}, outcome: succeeded}
  - {at: 70s, restart: db, outcome: succeeded}
end: {at: 95s}
expect:
  - db.state != paused
  - db.ledger.damaged == 0
  - db.state != running or db.replica.age < 3min
accept: [failed-order/fail-over1]
