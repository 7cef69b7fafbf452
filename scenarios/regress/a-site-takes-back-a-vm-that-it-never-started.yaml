# b yields to c before the VM has started there. Its disks still hold the cut that it failed over from.
name: a site takes back a vm that it never started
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
- {at: 330s, fail-over: {vm: db, how: unplanned, to: c}}
- {at: 330000ms, fail-over: {vm: db, how: unplanned, to: b}, outcome: failed}
- {at: 350s, power: {machine: c, do: power-off}}
- {at: 360s, fail-over: {vm: db, how: unplanned, to: b}}
expect:
- fail-over3.outcome == succeeded and db.node == b and db.ledger.damaged == 0
accept: [data-loss/db]
