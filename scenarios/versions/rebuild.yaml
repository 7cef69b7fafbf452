# yaml-language-server: $schema=../../docs/orrery.schema.json
# Windows retires a dead drive of a pool, and rebuilds its copies in the free space of the others.
name: a dead drive is not replaced
vary:
  - {version: none, health: degraded}
  - {version: 2022, health: healthy}
networks: {lan: 10Gbit/s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan], disks: [{size: 100GiB, model: nvme, count: 3}]}
clusters:
  office: {nodes: node*, version: $version, pool: node*/disk*, volumes: {Volume1: {size: 100GiB, mirror: 3}}}
timeline:
  - {at: 5s, fault: {disk: node2/disk1, dead: true}}
end: {at: 2min}
expect:
  - office/Volume1.health == $health
