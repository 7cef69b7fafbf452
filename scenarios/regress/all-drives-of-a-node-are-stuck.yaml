# The new connection that follows the first time-out must not turn the other drives from failed to missing.
name: all drives of a node are stuck
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan], disks: [{size: 64MiB, model: nvme}, {size: 64MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes: {Volume1: {size: 16MiB, mirror: 2, coordinator: node1}}
vms:
  v: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 1MiB, place: office/Volume1}], guest: {io: [{writes: 50%, rate: 1/s}]}}
end: {at: 31s}
timeline:
- {at: 5s, fault: {machine: node2, crash: true, for: 10s}}
- {at: 6s, fault: {disk: node2/disk*, stuck: true}}
expect: [node2/disk1.pool-state == failed, node2/disk2.pool-state == failed]
