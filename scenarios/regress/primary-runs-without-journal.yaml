# It answered that it had no site, so an unplanned failover took it for gone and the VM ran twice.
name: the primary answers and runs the VM, but cannot open its journal
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB, 1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: branch, every: 30s, journal: {place: office/disk2}}
timeline:
  - {at: 40s, fault: {disk: office/disk2, write-errors: 100%, read-errors: 100%}}
  - {at: 100s, fail-over: {vm: db, how: unplanned}, as: rescue}
end: {at: 2min}
expect: [rescue.outcome == refused]
