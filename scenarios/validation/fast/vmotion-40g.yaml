# yaml-language-server: $schema=../../../docs/orrery.schema.json
# knowledge.broadcom.com/external/article/323379: vMotion over 40 Gbit/s. Assumed: jumbo frames.
name: vMotion over 40 Gbit/s
vary:
  - {streams: 1, published: 18Gbit/s}
  - {streams: 2, published: 28Gbit/s}
  - {streams: 3, published: 36Gbit/s}
networks:
  lan: {rate: 40Gbit/s, mtu: 9000B}
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], migration: {streams: $streams}}
vms:
  vm: {node: node1, memory: 2GiB}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.goodput == $published +- 20%
report: [move.goodput]
