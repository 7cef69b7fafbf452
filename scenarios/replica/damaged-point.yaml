# A recovery point rots on the replica's disk. Replication stays healthy, so nobody knows.
# What it teaches: each point builds on the newer ones, so the older points are lost with it. Only a
# test failover finds that out before the disaster does.
name: a damaged recovery point
networks: {lan: 1Gbit/s, line: {rate: 20Mbit/s, delay: 10ms}}
nodes:
  office: {memory: 32GiB, nics: [lan, line], disks: [1TiB]}
  branch: {memory: 32GiB, nics: [lan, line], disks: [1TiB]}
vms:
  db:
    node: office
    memory: 1GiB
    nics: [lan]
    disks: [{size: 20GiB, used: 0B}]
    guest: {ledgers: [{batch: 2, every: 30s}]}
    replica: {to: branch, points: 4}
timeline:
  - {at: 200min, replicate: {vm: db, do: damage, point: 2}, as: rot}
  - {at: 210min, fail-over: {vm: db, how: test, point: 2, for: 1min}, as: test}
  - {at: 220min, fault: {machine: office, crash: true}}
  - {at: 225min, fail-over: {vm: db, how: unplanned, point: 3}, as: older}
  - {at: 226min, fail-over: {vm: db, how: unplanned, point: 1}, as: newer}
end: {at: 230min}
expect:
  - rot.outcome == succeeded
  - {within: 0s, after: test.start, holds: db.replica.health == normal}
  - test.outcome == refused and older.outcome == refused and newer.outcome == succeeded
  - db.node == branch and db.state == running
  - db.replica.lost < 1h
