# yaml-language-server: $schema=../../docs/orrery.schema.json
# What would 10 Gbit/s bring?
#
# A database that rewrites 540 MiB all the time, 56,000 pages a second. Yours: docs/guides/cluster/describe-your-vm.md says how to measure both.
name: what would 10 Gbit/s bring?
vary:
  - {rate: 1Gbit/s, expected: move.downtime > 3s}
  - {rate: 10Gbit/s, expected: move.downtime < 50ms}
networks:
  lan:       {rate: 1Gbit/s}
  migration: {rate: $rate}
nodes:
  node1..node2: {memory: 16GiB, nics: [lan, migration]}
vms:
  db:
    node: node1
    memory: 4GiB
    nics: [lan]
    guest:
      content: {zero: 30%}
      writers: [{pages: 540MiB, touch: 56000/s}]
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
expect:
  - $expected
report:
  - {show: move.rounds, heading: rounds}
  - {show: move.total-time, heading: total time}
  - {show: move.downtime, heading: downtime}
