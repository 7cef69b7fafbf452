# Outside a cluster, a drain gave up after its first target.
name: a lone host tries the next target
vary:
  trouble:
    storage: {at: 5s, fault: {link: node2/san, down: true}}
    crash: {when: empty-db.step == pre-copy, delay: 5ms, fault: {machine: node2, crash: true}}
networks: {lan: 1Gbit/s, san: 1Gbit/s}
file-servers: {filer: {portals: [san], disks: [1GiB], shares: {vms: 256MiB}}}
nodes:
  node1: {memory: 16MiB, nics: [lan, san]}
  node2: {memory: 32MiB, nics: [lan, san]}
  node3: {memory: 16MiB, nics: [lan, san]}
vms: {db: {node: node1, memory: 2MiB, disks: [{size: 2MiB, place: filer/vms}]}}
timeline:
  - {at: 6s, drain: {node: node1, over: [lan]}, as: empty}
  - $trouble
end: {at: 60s}
expect:
  - empty.outcome == succeeded
  - db.node == node3
  - reaches: a migration turns to another target
