# yaml-language-server: $schema=../../../docs/orrery.schema.json
# blog.workinghardinit.work/tag/tcpip, 2013: an idle VM of 55 GB takes about 70 s on the untuned preview.
name: Hyper-V 2012 R2 over TCP
vary:
  - {published: 70s}
networks:
  lan: 10Gbit/s
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], version: 2012-r2, migration: {compress: 0}}
vms:
  vm: {node: node1, memory: 55GiB}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.total-time == $published +- 20%
report: [move.total-time]
