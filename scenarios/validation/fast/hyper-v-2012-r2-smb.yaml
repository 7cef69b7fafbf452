# yaml-language-server: $schema=../../../docs/orrery.schema.json
# aidanfinn.com/?p=15421, 2013: SMB Direct nearly fills one NIC of 10 Gbit/s, and two.
# The VM is smaller here, as only the rate is compared.
name: Hyper-V 2012 R2 over SMB Direct
vary:
  - {nics: [smb1], published: 10Gbit/s}
  - {nics: [smb1, smb2], published: 20Gbit/s}
networks:
  smb1..smb2: {rate: 10Gbit/s, rdma: true}
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: $nics, version: 2012-r2, migration: {transport: smb}}
vms:
  vm: {node: node1, memory: 2GiB}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.goodput == $published +- 20%
report: [move.goodput]
