networks: {line: 100Mbit/s}
nodes: {office: {memory: 64MiB, nics: [line], disks: [1GiB]}, branch: {memory: 64MiB, nics: [line], disks: [1GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [16MiB]
    guest: {ledgers: [{records: 512, batch: 1, every: 1s}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 5s, replicate: {vm: db, do: pause}}
  - {at: 8s, fault: {machine: office, crash: true, for: 2s}}
  - {at: 12s, power: {machine: db, do: power-on}}
  - {at: 200s, fault: {machine: office, crash: true}}
  - {at: 201s, fail-over: {vm: db, how: unplanned}}
end: {at: 220s}
expect: [db.replica.lost-records > 100]
