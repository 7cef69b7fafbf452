# An exercise for a class: a test, a planned failover and the way back, then a disaster.
# What it teaches: a test disturbs nobody, a planned failover costs downtime but no data, and an
# unplanned one costs both. Before you run it, guess what each of the four will lose.
name: a failover exercise
networks: {lan: 1Gbit/s, line: {rate: 20Mbit/s, delay: 10ms}, there: 1Gbit/s, lab: 1Gbit/s}
nodes:
  office: {memory: 32GiB, nics: [lan, line], disks: [1TiB]}
  branch: {memory: 32GiB, nics: [there, line, lab], disks: [1TiB]}
clients:
  tester: {nics: [lab]}
vms:
  db:
    node: office
    memory: 4GiB
    nics: [lan]
    disks: [{size: 100GiB, used: 50MiB}, {size: 20GiB, used: 0B}]
    guest:
      io: [{writes: 50%, rate: 30/min, span: 64MiB, flush-every: 20}]
      ledgers: [{disk: 2, batch: 2, every: 5s}]
    replica: {to: branch, points: 4, consistent-every: 2h, nics: {lan: there}, test-network: lab}
    failover: {boot-time: 0s}
timeline:
  - {at: 190min, fail-over: {vm: db, to: replica, how: test, consistent: true, for: 20min}, as: test}
  - {at: 195min, ping: {from: tester, to: db, count: 5}, as: check}   # reaches the test copy
  - {at: 222min, fail-over: {vm: db, to: replica, how: planned}, as: out}
  - {at: 244min, fail-over: {vm: db, to: replica, how: planned}, as: back}
  - {at: 267min, fault: {machine: office, crash: true, for: 30min}, as: outage}
  - {at: 275min, fail-over: {vm: db, to: replica, how: unplanned}, as: rescue}
  - {when: outage.end, delay: 1min, replicate: {vm: db, do: reverse}}
end: {at: 320min}
expect:
  - test.outcome == succeeded and test.lost > 1h and check.received == 5
  - out.lost == 0s and back.lost == 0s and out.downtime < 10s
  - rescue.lost > 2min and rescue.lost < 5min and rescue.downtime > 8min
  - db.node == branch and db.replica.to == office and db.replica.health == normal
