# yaml-language-server: $schema=../../docs/orrery.schema.json
# blog.workinghardinit.work/tag/compression, 2013: six VMs of 9 GB move at once in 12 to 14 s.
# Assumed: a team of 2 x 10 Gbit/s, 32 cores, and memory that is all compressible and has no zero pages.
name: Hyper-V 2012 R2 with compression
networks:
  lan: {rate: 10Gbit/s, team: {nics: 2, balance: connections}}
nodes:
  node1..node2: {memory: 256GiB, cores: 32, nics: [lan], version: 2012-r2, migration: {max-at-once: 6}}
vms:
  vm1..vm6: {node: node1, memory: 9GiB, guest: {content: {compressible: 100%}}}
timeline:
  - {at: 1s, drain: node1, as: empty}
expect:
  - empty.duration == 13s +- 20%
report: [empty.duration]
