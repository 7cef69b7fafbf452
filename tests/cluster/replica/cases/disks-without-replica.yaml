# Disk 2 gets a record in each second, and disk 1 none.
name: a failover $case
vary:
  - {case: loses a disk that was added, how: unplanned, replicate: true, least: 45, most: 50,
     record: replica.lacks-disk}
  - {case: that is planned leaves it behind, how: planned, replicate: true, least: 0, most: 0,
     record: replica.left-behind}
  - {case: leaves a disk behind that the user has excluded, how: unplanned, replicate: false,
     least: 0, most: 0, record: replica.left-behind}
networks: {lan: 1Gbit/s}
nodes:
  h1: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  dr: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: h1
    memory: 128KiB
    disks: [2MiB, {size: 2MiB, bus: scsi, attached: false, replicate: $replicate}]
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 1s}]}
    replica: {to: dr, every: 30s, first-copy: done}
timeline:
  - {at: 1s, add-disk: {vm: db, disk: 2}}
  - {at: 50s, power: {machine: db, do: power-off}}
  - {at: 55s, fail-over: {vm: db, how: $how}, as: it}
end: {at: 70s}
expect:
  - it.lost-records >= $least and it.lost-records <= $most
  - it.lost-bytes >= it.lost-records * 4KiB
  - sequence: [{record: $record}]
