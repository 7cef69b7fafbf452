# b has taken the VM over, but has not said so yet. It must not take it back from itself.
name: a failover is ordered during a takeover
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
- {at: 40s, fail-over: {vm: db, how: planned, to: b}}
- {at: 40140ms, fail-over: {vm: db, how: unplanned, to: b}}
expect:
- fail-over2.outcome == refused
