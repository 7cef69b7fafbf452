# yaml-language-server: $schema=../../docs/orrery.schema.json
# One thread sets the rate of TCP, and four that of compression. SMB fills the link. The rates count bytes on the wire.
name: a VM moves over 10 Gbit/s
vary:
  - {version: none,    migration: {},               rate: 9.4Gbit/s}
  - {version: 2012,    migration: {},               rate: 4Gbit/s}
  - {version: 2012-r2, migration: {compress: 0},    rate: 7Gbit/s}
  - {version: 2012-r2, migration: {},               rate: 3.2Gbit/s}
  - {version: 2012-r2, migration: {transport: smb}, rate: 9.4Gbit/s}
  - {version: 2016,    migration: {compress: 0},    rate: 9.4Gbit/s}
networks: {lan: 10Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, cores: 8, nics: [lan], version: $version, migration: $migration}
vms:
  db: {node: node1, memory: 128MiB, guest: {content: {compressible: 100%}}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
expect:
  - move.goodput == $rate +- 5%
