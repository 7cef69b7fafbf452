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
  - {at: 20s, fault: {link: branch/line, corrupt-repaired: 10%, for: 50s}}
  - {at: 5min, fault: {machine: office, crash: true}}
  - {at: 301s, fail-over: {vm: db, how: unplanned}}
end: {at: 6min}
expect: [db.replica.lost-records < 70]
