name: a pool rebuilds a dead drive, and then has others in maintenance
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 16MiB, nics: [lan], disks: [{size: 64MiB, model: nvme, count: 2}]}}
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, retire-after: 2s, slab: 1MiB, region: 64KiB}
    volumes: {Volume1: {size: 16MiB, mirror: 2}}
vms:
  db: {cluster: office, memory: 128KiB, disks: [{size: 2MiB, place: office/Volume1}], guest: {io: [{writes: 50%, rate: 1/s}]}}
timeline:
  - {at: 5s, fault: {disk: node2/disk1, dead: true}}
  - {at: 20s, checkup: {new-order: false}, as: first}
  - {when: first.end, storage-maintenance: node2, as: rest}
  - {when: rest.end, checkup: {new-order: false}, as: second}
end: {when: second.end, at-most: 1h}
