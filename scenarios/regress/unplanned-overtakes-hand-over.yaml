# The replica said that it had taken over. The order never ended, and the cancel left two replicas.
name: an unplanned failover overtakes a planned one, and is cancelled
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
  - {at: 40s, fail-over: {vm: db, how: planned}, as: plan}
  - {call: {machine: office, name: rt_disk_submit, after: replica.step lock}, fault: {link: office/lan, down: true, for: 60s}}
  - {at: 45s, fail-over: {vm: db, how: unplanned}, as: rescue}
  - {at: 200s, fail-over: {vm: db, how: cancel}, as: undo}
end: {at: 4min}
expect: [db.state == running and plan.outcome == succeeded]
