# The VM fails over with a disk that its first site has removed and left behind. The first write to
# it stopped the reversed replication of all disks, for good.
name: replication is reversed to a site that lacks a disk
vary:
  then:
    tracked: {at: 60s, replicate: {vm: db, do: now}}
    compared: {at: 60s, replicate: {vm: db, do: resync}}
    rebooted: {at: 60s, fault: {machine: home2, reboot: true}}
networks: {lan: 1Gbit/s}
nodes:
  home1..home2: {memory: 32MiB, nics: [lan], disks: [512MiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [512MiB]}
vms:
  db:
    node: home1
    memory: 128KiB
    disks: [2MiB, {size: 2MiB, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}, {disk: 2, records: 64, batch: 1, every: 1s}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 5s, remove-disk: {vm: db, disk: 2}}
  - {at: 10s, live-migrate: {vm: db, to: home2, storage: local}}
  - {at: 15s, fail-over: {vm: db, how: planned}}
  - $then
  - {at: 100s, fail-over: {vm: db, how: planned}, as: lossless}
  - {at: 110s, power: {machine: db, do: power-off}}
  - {at: 111s, replicate: {vm: db, do: now}}
  - {at: 115s, fail-over: {vm: db, how: unplanned}, as: home}
  - {at: 120s, replicate: {vm: db, do: reverse}}
end: {at: 3min}
expect:
  - {within: 0s, after: lossless.end, holds: db.replica.health == warning and db.replica.age < 35s}
  - lossless.outcome == refused and home.outcome == succeeded
  - db.node == home2 and db.replica.state == replicating
  - db.ledger.missing == home.lost-records and home.lost-records == 95 # all that branch wrote to disk 2
