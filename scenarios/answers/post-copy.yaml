# yaml-language-server: $schema=../../docs/orrery.schema.json
# It does not converge: throttle, pause or post-copy?
#
# The VM writes its memory faster than a gigabit carries it. Yours: `memory`, `writers`, and the rate of your migration network.
name: throttle, pause or post-copy?
vary:
  - {remedy: throttle,  expected: move.downtime < 400ms}
  - {remedy: switch,    expected: move.downtime > 2s}
  - {remedy: post-copy, expected: move.downtime < 50ms and move.post-copy.duration > 2s}
policy: {like: qemu, when-not-converging: $remedy, trigger: 50%}
networks:
  lan:       {rate: 1Gbit/s}
  migration: {rate: 1Gbit/s}
nodes:
  node1..node2: {memory: 16GiB, nics: [lan, migration]}
clients:
  alice: {nics: [lan]}
vms:
  web:
    node: node1
    memory: 1GiB
    nics: [lan]
    guest:
      writers: [{pages: 512MiB, touch: 100000/s, order: uniform}]
timeline:
  - {at: 0s, ping: {from: alice, to: web, every: 10ms}, as: ping}
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
end: {when: move.end, then: 1s, at-most: 10min}
expect:
  - $expected
report:
  - {show: move.total-time, heading: total time}
  - {show: move.downtime, heading: downtime}
  - {show: ping.longest-gap, heading: ping gap}
  - {show: web.stolen-time, heading: held back}
  - {show: move.post-copy.duration, heading: at risk}
