# yaml-language-server: $schema=../../docs/orrery.schema.json
# TCP, compression or SMB?
#
# Yours: the rate and the number of NICs, the version, and how much of the memory compresses.
name: TCP, compression or SMB?
vary:
  - {rate: 1Gbit/s,  expected: compressed.total-time < tcp.total-time * 0.7}
  - {rate: 10Gbit/s, expected: smb.total-time < compressed.total-time}
  - {rate: 25Gbit/s, expected: smb.goodput > tcp.goodput * 3}
networks:
  lan: {rate: $rate, mtu: 9000B, team: 2}
nodes:
  a1..a2: {memory: 64GiB, cores: 16, nics: [lan], version: 2022, migration: {compress: 0}}
  b1..b2: {memory: 64GiB, cores: 16, nics: [lan], version: 2022}
  c1..c2: {memory: 64GiB, cores: 16, nics: [lan], version: 2022, migration: {transport: smb}}
vms:
  a: {node: a1, memory: 2GiB, guest: {content: {compressible: 70%, zero-at: scattered}}}
  b: {node: b1, memory: 2GiB, guest: {content: {compressible: 70%, zero-at: scattered}}}
  c: {node: c1, memory: 2GiB, guest: {content: {compressible: 70%, zero-at: scattered}}}
timeline:
  - {at: 1s, live-migrate: {vm: a, to: a2}, as: tcp}
  - {at: 1s, live-migrate: {vm: b, to: b2}, as: compressed}
  - {at: 1s, live-migrate: {vm: c, to: c2}, as: smb}
expect:
  - $expected
report:
  - {show: tcp.total-time, heading: TCP}
  - {show: compressed.total-time, heading: compression}
  - {show: smb.total-time, heading: SMB}
