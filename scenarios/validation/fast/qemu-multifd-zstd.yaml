# yaml-language-server: $schema=../../../docs/orrery.schema.json
# QEMU's docs/devel/migration/qatzip-compression.rst: 8 channels, and 54 of 64 GB filled with a test corpus.
# Fitted: the compressor's rate, and the compressible share, which sends as many bytes. Assumed: jumbo frames,
# and that the kinds of pages are mixed. If those that do not compress lie together, zstd takes 25 s, and misses.
name: QEMU's multifd, plain and with zstd
vary:
  - {threads: 0, published: 46063ms}
  - {threads: 8, published: 20165ms}
networks:
  lan: {rate: 10Gbit/s, mtu: 9000B}
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], migration: {streams: 8, compress: $threads, compress-rate: 350MB/s}}
policy: {like: qemu, rate-max: 0bit/s}
vms:
  vm: {node: node1, memory: 64GiB, guest: {content: {zero: 15%, compressible: 75%, zero-at: scattered}}}
timeline:
  - {at: 1s, live-migrate: {vm: vm, to: node2}, as: move}
expect:
  - move.total-time == $published +- 20%
report: [move.total-time]
