# Between the two points the replica showed its earlier life, and the old primary started the VM.
name: a second unplanned failover chooses another point while the old primary listens
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 20s}]}
    replica: {to: branch, every: 30s, points: 1}
timeline:
  - {at: 4000s, fault: {link: office/lan, down: true, for: 30s}}
  - {at: 4001s, fail-over: {vm: db, how: unplanned}, as: first}
  - {at: 4090s, fault: {disk: branch/disk1, latency: 2s, for: 100s}}
  - {at: 4105s, fail-over: {vm: db, how: unplanned, point: 1}, as: second}
end: {at: 4400s}
expect: [db.restarts <= 2]
accept: [data-loss/db]
