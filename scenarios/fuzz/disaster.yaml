# For `orrery fuzz`: the office is lost. The VM fails over twice, and the administrator then decides.
name: unplanned failovers of a replica
hard-guests: true
ranges:
  decision: [cancel, complete]
  format: [part, vhd]
  lazy: [true, false]
networks: {line: {rate: 2Mbit/s, delay: 10ms}}
nodes:
  office: {memory: 64MiB, nics: [line], disks: [1GiB]}
  branch: {memory: 64MiB, nics: [line], disks: [{size: 1GiB, model: sas-7200, lazy-cache: $lazy}]}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [16MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}], io: [{writes: 100%, rate: 1/s, start: 1MiB}]}
    replica: {to: branch, every: 30s, points: 2, as: $format}
timeline:
  - {at: 35s, fault: {machine: office, crash: true, for: 10s}}
  - {at: 36s, every: 20s, times: 2, fail-over: {vm: db, how: unplanned}, outcome: succeeded}
  - {at: 70s, fail-over: {vm: db, how: $decision}, outcome: succeeded}
end: {at: 80s}
expect: [db.state != paused]
