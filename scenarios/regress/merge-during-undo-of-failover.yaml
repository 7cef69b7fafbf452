# The disks are then in neither state, which is no loss.
name: a merge of snapshots ends while a failover is being undone
networks: {line: {rate: 2Mbit/s, delay: 10ms}}
nodes:
  office: {memory: 64MiB, nics: [line], disks: [{size: 1GiB}]}
  branch: {memory: 64MiB, nics: [line], disks: [{size: 1GiB, model: sas-7200, latency: 20ms}]}
vms:
  db: {node: office, memory: 1MiB, disks: [{size: 16MiB}], guest: {ledgers: [{records: 64, batch: 1, every: 1s}], io: [{writes: 100%, rate: 1/s, start: 1MiB}]}, replica: {to: branch, every: 30s}}
seed: 14198
timeline:
  - {at: 35s, fault: {machine: office, crash: true, for: 10s}}
  - {at: 36s, every: 20s, times: 2, fail-over: {vm: db, how: unplanned}, outcome: any}
  - {at: 36017837us, fault: {link: branch/line, delay: 200ms, for: 22181ms}}
  - {at: 52692ms, snapshot: {vm: db, memory: true}, as: taken}
  - {when: taken.end, delete-snapshot: db, outcome: failed}
  - {at: 54800764us, fault: {machine: branch, reboot: true, for: 1ms}}
  - {at: 58104764us, fault: {machine: branch, reboot: true, for: 1ms}}
end: {at: 61s}
accept: [still-down/db]
