# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node misses a few small writes. Most repair jobs that Microsoft has published for 2016 are whole
# slabs, and it says that 2022 tracks changes more finely.
name: a node of a pool reboots
vary:
  - {version: none, least: 1MiB, most: 16MiB}
  - {version: 2016, least: 256MiB, most: 256MiB}
  - {version: 2019, least: 256MiB, most: 256MiB}
  - {version: 2022, least: 1MiB, most: 16MiB}
  - {version: 2025, least: 1MiB, most: 16MiB}
networks: {lan: 10Gbit/s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan], disks: [{size: 100GiB, model: nvme}]}
clusters:
  office: {nodes: node*, version: $version, pool: node*/disk*, volumes: {Volume1: {size: 10GiB, mirror: 3, coordinator: node1}}}
vms:
  db: {cluster: office, node: node1, memory: 16MiB, disks: [{size: 8MiB, place: office/Volume1}], guest: {io: [{rate: 1/s, writes: 100%}]}}
timeline:
  - {at: 5s, shut-down: {machine: node3, for: 10s}}
end: {at: 30s}
expect:
  - office/Volume1.health == healthy
  - office/Volume1.repaired >= $least and office/Volume1.repaired <= $most
