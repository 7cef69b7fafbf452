# yaml-language-server: $schema=orrery.schema.json
# A small, quick scenario for a pipeline
#
# Every promise of the service is an expectation of its own.
# 'orrery run ci.yaml --quiet --json result.json' exits with 0 if it passes, 1 if an expectation fails, 2 if this file is wrong,
# 5 if an oracle fails; the report's last line repeats a failure. docs/guides/testing/ci.md has the whole list.
name: the service survives a move
seed: 1
strict: true   # even a remark, such as an outage that no expectation limits, gives exit status 4
networks:
  lan:       {rate: 1Gbit/s}
  migration: {rate: 1Gbit/s}
nodes:
  node1..node2: {cores: 4, memory: 8GiB, nics: [lan, migration]}
clients:
  probe: {nics: [lan]}
  till:  {nics: [lan]}
vms:
  shop:
    node: node1
    memory: 64MiB                     # a small VM is enough for most questions, and takes milliseconds
    nics: [lan]
    guest:
      content: {zero: 25%, compressible: 50%}
      writers:
        - {pages: 4MiB, touch: 2000/s}
      services:
        - {port: 443, work: 500us}
timeline:
  - {at: 0s, ping: {from: probe, to: shop, every: 10ms}, as: ping}
  - {at: 0s, request: {from: till, to: shop, port: 443, response-size: 4kB, think: 10ms}, as: sale}
  - {at: 1s, live-migrate: {vm: shop, to: node2, over: [migration]}, as: move}
end: {when: move.end, then: 2s, at-most: 1min}
expect:
  - move.outcome == succeeded
  - shop.node == node2
  - move.downtime < 100ms
  - sale.failed == 0
  - sale.longest-gap < 1s
  - ping.lost / ping.sent < 5%
  - {never: shop.paused-for > 200ms}
  - {within: 5s, after: move.start, holds: shop.node == node2}
