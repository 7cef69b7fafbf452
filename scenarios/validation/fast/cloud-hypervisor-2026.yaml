# yaml-language-server: $schema=../../../docs/orrery.schema.json
# Cloud Hypervisor, pull request 7669 (github.com/cloud-hypervisor/cloud-hypervisor), 2026: 50 GB over 100 Gbit/s.
# Assumed: jumbo frames. The VM is smaller here, as only the rate is compared.
name: Cloud Hypervisor over 100 Gbit/s
vary:
  - {streams: 1, published: 1617MiB/s}
  - {streams: 2, published: 3752MiB/s}
  - {streams: 4, published: 7238MiB/s}
  - {streams: 8, published: 11503MiB/s}
networks:
  lan: {rate: 100Gbit/s, mtu: 9000B}
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], migration: {streams: $streams}}
vms:
  vm: {node: node1, memory: 2GiB}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.goodput == $published +- 20%
report: [move.goodput]
