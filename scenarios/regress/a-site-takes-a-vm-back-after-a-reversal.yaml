# The reversal gives c a life with a higher number than any in which the VM has started.
name: a site takes a vm back after a reversal
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  a: {memory: 16MiB, nics: [lan], disks: [8GiB]}
  b: {memory: 16MiB, nics: [lan], disks: [{size: 8GiB, model: sas-7200}]}
  c: {memory: 16MiB, nics: [lan], disks: [8GiB]}
vms:
  db:
    node: a
    memory: 128KiB
    disks: [{size: 2MiB}]
    guest: {ledgers: [{records: 64, batch: 1, every: 3s}]}
    replica: {to: b, every: 30s, first-copy: done, extend: {to: c, every: 5min}}
end: {at: 700s}
timeline:
- {at: 320s, power: {machine: db, do: power-off}}
- {at: 325s, fault: {between: b, and: [a, c], partition: true}}
- {at: 330s, fail-over: {vm: db, how: unplanned, to: c}}
- {at: 370s, replicate: {vm: db, do: reverse}}
- {at: 450s, power: {machine: db, do: power-off}}
- {at: 460s, fail-over: {vm: db, how: unplanned, to: b}}
- {at: 500s, power: {machine: b, do: power-off}}
- {at: 520s, fail-over: {vm: db, how: unplanned, to: c}}
expect:
- fail-over3.outcome == succeeded and db.node == c
