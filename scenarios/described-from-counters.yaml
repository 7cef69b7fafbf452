# yaml-language-server: $schema=../docs/orrery.schema.json
#
# A database as its hypervisor's counters describe it (docs/guides/cluster/describe-your-vm.md): 180 MiB of distinct pages dirty in one second and
# 300 MiB in two make a set of 540 MiB that is written 56,000 times a second; 8 vCPUs, each busy half of the time.
# Will it move over 10 Gbit/s, and with how much downtime? And over 1 Gbit/s: --set networks.migration.rate=1Gbit/s
name: a database described from counters
networks:
  lan:       {rate: 10Gbit/s, delay: 20us}
  migration: {rate: 10Gbit/s, delay: 5us}
nodes:
  node1..node2: {cores: 16, memory: 64GiB, nics: [lan, migration]}
clients:
  app: {nics: [lan]}
vms:
  db:
    node: node1
    memory: 16GiB
    vcpus: 8
    nics: [lan]
    guest:
      content: {zero: 30%, compressible: 40%}
      load: 50%
      writers:
        - {pages: 540MiB, touch: 56000/s}
      services:
        - {port: 5432, work: 500us}
timeline:
  - {at: 0s, request: {from: app, to: db, port: 5432, every: 5ms}, as: queries}
  - {at: 5s, live-migrate: {vm: db, to: node2, over: [migration]}, as: move}
end: {when: move.end, then: 5s, at-most: 10min}
expect:
  - db.node == node2
  - queries.longest-gap < 1s
