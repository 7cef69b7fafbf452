# yaml-language-server: $schema=../../docs/orrery.schema.json
# Is 100 Mbit/s enough?
#
# For a VM that idles, and for one that works. Yours: `like` one of the guests of docs/guides/cluster/describe-your-vm.md, and `memory`.
name: is 100 Mbit/s enough?
vary:
  - {guest: idle, rate: 100Mbit/s, expected: move.downtime < 100ms}
  - {guest: redis, rate: 100Mbit/s, expected: move.downtime > 1s}
  - {guest: idle, rate: 1Gbit/s, expected: move.downtime < 100ms}
  - {guest: redis, rate: 1Gbit/s, expected: move.downtime < 100ms}
networks:
  lan:       {rate: 1Gbit/s}
  migration: {rate: $rate}
nodes:
  node1..node2: {memory: 8GiB, nics: [lan, migration]}
clients:
  alice: {nics: [lan]}
vms:
  web: {node: node1, memory: 512MiB, nics: [lan], guest: {like: $guest}}
timeline:
  - {at: 0s, ping: {from: alice, to: web, every: 100ms}, as: ping}
  - {at: 5s, live-migrate: {vm: web, to: node2}, as: move}
expect:
  - $expected
report:
  - {show: move.total-time, heading: total time}
  - {show: move.downtime, heading: downtime}
  - {show: ping.lost, heading: pings lost}
