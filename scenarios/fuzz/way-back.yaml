# For `orrery fuzz`: a VM fails over to a recovery point, and is replicated back to where it came from.
name: recovery points, an unplanned failover and the way home
hard-guests: true
ranges:
  format: [part, vhd]
  point: [3, 2, 1]
thresholds: {recovery-point: 10s}
networks: {line: {rate: 10Mbit/s, delay: 2ms}}
nodes:
  office: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
  branch: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: office
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: $format}, {size: 1MiB, bus: scsi}]
    guest:
      ledgers: [{records: 64, batch: 1, every: 3s}]
      io: [{disk: 2, writes: 100%, rate: 30/min, span: 32KiB}]
    replica: {to: branch, every: 30s, points: 3, consistent-every: 1h, as: $format, resync: {from: 0s, for: 24h}}
timeline:
  - {at: 1s, every: 11s, times: 4, replicate: db, outcome: succeeded}
  - {at: 36s, fail-over: {vm: db, how: test, point: 1, for: 1s}, outcome: succeeded}
  - {at: 38s, power: {machine: db, do: power-off}, outcome: succeeded}
  - {at: 39s, fail-over: {vm: db, how: unplanned, point: $point}, outcome: succeeded}
  - {at: 43s, replicate: {vm: db, do: reverse}, outcome: succeeded}
  - {at: 48s, fail-over: {vm: db, how: planned}, outcome: succeeded}
  - {at: 50s, fail-over: {vm: db, how: unplanned}, as: vain-failover, outcome: refused} # refused, for the VM still runs
end: {at: 52s}
expect: [db.state != paused, db.ledger.damaged == 0]
