# A VM could be started while its failover was undone, and read half rolled-back disks.
name: unplanned failovers of a replica
networks:
  line: {rate: 2Mbit/s, delay: 10ms}
nodes:
  office: {memory: 64MiB, nics: [line], disks: [1GiB]}
  branch: {memory: 64MiB, nics: [line], disks: [{size: 1GiB, model: sas-7200, lazy-cache: false}]}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [16MiB]
    guest:
      ledgers: [{records: 64, batch: 1, every: 1s}]
      io: [{writes: 100%, rate: 1/s, start: 1MiB}]
    replica: {to: branch, every: 30s, points: 2, as: part}
accept: [added-faults]
timeline:
- {at: 35s, fault: {machine: office, crash: true, for: 10s}}
- {at: 36s, every: 20s, times: 2, fail-over: {vm: db, how: unplanned}}
- {at: 56.2s, power: {machine: db, do: crash}, as: fuzz1}
- {when: fuzz1.end, power: {machine: db, do: power-on}, as: fuzz1-undo, outcome: failed}
end: {at: 100s}
