# For `orrery fuzz`: a replica is paused, damaged and failed over to, and then the first site takes the VM back.
name: a failover is regretted
hard-guests: true
ranges:
  format: [part, vhdx]
thresholds: {recovery-point: 20s}
networks: {line: {rate: 10Mbit/s, delay: 2ms}}
nodes:
  office: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
  branch: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: office
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: $format}]
    guest: {io: [{writes: 80%, rate: 1/s, span: 64KiB, flush-every: 2}]}
    replica: {to: branch, every: 30s, points: 2, as: $format}
timeline:
  - {at: 1s, every: 11s, times: 3, replicate: db, outcome: succeeded}
  - {at: 5s, replicate: {vm: db, do: pause, side: replica}, outcome: succeeded}
  - {at: 8s, replicate: {vm: db, do: resume, side: replica}, outcome: succeeded}
  - {at: 25s, replicate: {vm: db, do: damage, point: 2}, outcome: succeeded}
  - {at: 26s, fail-over: {vm: db, how: test, point: 2, for: 1s}, as: vain-test, outcome: refused}
  - {at: 28s, power: {machine: db, do: power-off}, outcome: succeeded}
  - {at: 29s, fail-over: {vm: db, how: unplanned}, outcome: succeeded}
  - {at: 32s, power: {machine: db, do: power-off}, outcome: succeeded}
  - {at: 33s, fail-over: {vm: db, how: unplanned, to: office}, outcome: succeeded}
  - {at: 35s, replicate: {vm: db, do: reverse}, outcome: succeeded}
  - {at: 38s, fail-over: {vm: db, how: planned}, outcome: succeeded}
  - {at: 39s, fail-over: {vm: db, how: unplanned}, as: vain-failover, outcome: refused} # refused, for the VM still runs
end: {at: 40s}
expect: [db.state != paused]
