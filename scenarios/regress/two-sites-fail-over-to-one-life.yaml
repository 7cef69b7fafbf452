# Neither life was the later one, so neither site yielded and the VM ran twice for good.
name: the second and the third site fail over to the same life
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  far: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: branch, every: 30s, first-copy: done, extend: {to: far, every: 5min}}
timeline:
  - {at: 35s, fault: {machine: office, crash: true}}
  - {at: 36s, fail-over: {vm: db, how: unplanned}, as: first}
  - {at: 60s, fault: {link: branch/lan, down: true, for: 60s}}
  - {at: 65s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
  - {at: 6min, fail-over: {vm: db, to: far, how: unplanned}, as: probe} # refused if it runs elsewhere
  - {at: 7min, replicate: {vm: db, do: reverse}}
end: {at: 8min}
expect: [probe.outcome == succeeded, db.node == far and db.replica.state == replicating]
