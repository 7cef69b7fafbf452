# yaml-language-server: $schema=../../../docs/orrery.schema.json
# windowsitpro.com/print/windows-server-2012/understand-bandwidth-usage-10gbps-network-adapters: one core
# holds one migration to about 4 Gbit/s.
name: Hyper-V 2012 over TCP
vary:
  - {published: 4Gbit/s}
networks:
  lan: 10Gbit/s
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], version: 2012}
vms:
  vm: {node: node1, memory: 2GiB}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.goodput == $published +- 20%
report: [move.goodput]
