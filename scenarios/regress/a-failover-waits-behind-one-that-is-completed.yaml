# When the second failover has its turn, the VM runs at b, which must not take it back from itself.
name: a failover waits behind one that is completed
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  a: {memory: 16MiB, nics: [lan], disks: [8GiB]}
  b: {memory: 16MiB, nics: [lan], disks: [{size: 8GiB, model: sas-7200}]}
vms:
  db:
    node: a
    memory: 128KiB
    disks: [{size: 2MiB}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
    replica: {to: b, every: 30s, first-copy: done}
end: {at: 120s}
timeline:
- {at: 35s, power: {machine: a, do: power-off}}
- {at: 40s, fail-over: {vm: db, how: unplanned, to: b}}
- {at: 40100ms, fail-over: {vm: db, how: complete, to: b}}
- {at: 40200ms, fail-over: {vm: db, how: unplanned, to: b}}
expect:
- fail-over3.outcome == refused
