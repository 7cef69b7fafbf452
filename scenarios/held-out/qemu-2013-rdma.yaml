# yaml-language-server: $schema=../../docs/orrery.schema.json
# QEMU's docs/rdma.txt, 2013: 8 GB over InfiniBand, with memory pinned beforehand and on demand. The cost of RDMA is
# fitted to the 26 Gbit/s of the first. Both times miss, as pinning takes no time in Orrery.
name: QEMU over RDMA, pinned $pinned
vary:
  - {pinned: before, published: 4s}
  - {pinned: on-demand, published: 7.5s}
networks:
  lan: {rate: 40Gbit/s, mtu: 9000B, rdma: true}
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], migration: {transport: smb, streams: 1}}
policy: {like: qemu, rate-max: 0bit/s}
vms:
  vm: {node: node1, memory: 8GiB}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.total-time == $published +- 20%
report: [move.total-time]
