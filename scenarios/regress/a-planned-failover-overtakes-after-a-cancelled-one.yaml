# The planned failover gets the number of the cancelled life. b must not take the running VM back from itself.
name: a planned failover overtakes after a cancelled one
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
- {at: 330s, fail-over: {vm: db, how: unplanned, to: b}}
- {at: 340s, fail-over: {vm: db, how: cancel, to: b}}
- {at: 400s, power: {machine: c, do: power-off}}
- {at: 420s, fail-over: {vm: db, how: unplanned, to: b}}
- {at: 421s, fail-over: {vm: db, how: planned, to: b}}
expect:
- fail-over3.outcome == refused and fail-over4.outcome == succeeded
