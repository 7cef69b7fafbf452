# Two members hold the order to evict node1. One refuses it, and the other must not carry it out later.
name: refused eviction stays refused
networks: {lan: 1Gbit/s, cluster: 1Gbit/s}
nodes:
  node1..node3:
    memory: 256MiB
    nics: [lan, cluster]
    disks: [{size: 256MiB, model: nvme}, {size: 256MiB, model: nvme}]
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 200kB/s}
    volumes: {Volume1: {size: 96MiB, mirror: 2, blank: false}}
accept: [added-faults]
timeline:
- {at: 1s, evict: node1, as: fuzz3}
- {when: fuzz3.end, join: node1, as: fuzz3-undo}
- {at: 1s, evict: node2, as: fuzz4}
- {when: fuzz4.end, join: node2, as: fuzz4-undo}
- {at: 1s, evict: node3, as: fuzz8}
- {when: fuzz8.end, join: node3, as: fuzz8-undo}
end: {at: 80s}
expect:
- fuzz3.outcome == refused and fuzz3-undo.outcome == refused
- office/Volume1.health == healthy
