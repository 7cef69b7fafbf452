# For `orrery fuzz`: a slow line, so that faults often meet a replication cycle.
name: a VM is replicated to a branch office
hard-guests: true
ranges:
  rate: 256kbit/s..2Mbit/s
  format: [part, vhd]
  points: [1, 0, 4]
  compress: [true, false]
networks: {line: {rate: $rate, delay: 10ms}}
nodes:
  office: {memory: 256MiB, nics: [line], disks: [{size: 10GiB, model: sas-7200}]}
  branch: {memory: 256MiB, nics: [line], disks: [{size: 10GiB, model: sas-7200}]}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [{size: 16MiB, used: 0B}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
    replica: {to: branch, every: 30s, points: $points, as: $format, compress: $compress}
end: {at: 2min}
expect: [db.state != running or db.replica.age < 3min]
