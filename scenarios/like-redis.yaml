# yaml-language-server: $schema=../docs/orrery.schema.json
#
# A store that is said to be "like four redis servers, on a processor six times as fast as the recorded one" (docs/guides/cluster/describe-your-vm.md).
name: four redis servers in one guest move
networks:
  lan:       {rate: 10Gbit/s, delay: 20us}
  migration: {rate: 10Gbit/s, delay: 5us}
nodes:
  node1..node2: {cores: 8, memory: 16GiB, nics: [lan, migration]}
clients:
  app: {nics: [lan]}
vms:
  store:
    node: node1
    memory: 4GiB
    vcpus: 4
    nics: [lan]
    guest: {like: redis, scale: 4, speed: 6, load: 90%, content: {zero: 50%, compressible: 30%}}
timeline:
  - {at: 0s, ping: {from: app, to: store, every: 10ms}, as: ping}
  - {at: 2s, live-migrate: {vm: store, to: node2, over: [migration]}, as: move}
end: {when: move.end, then: 1s, at-most: 10min}
expect:
  - store.node == node2
