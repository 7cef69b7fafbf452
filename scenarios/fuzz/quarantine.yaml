# For `orrery fuzz`: three crashes put a node into quarantine, so that faults and orders meet a node that runs but is kept out.
name: a node is in quarantine
hard-guests: true
networks: {lan: 1Gbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan], disks: [{size: 128MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    version: 2022
    isolation: 5s
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes: {Volume1: {size: 32MiB, mirror: 2, coordinator: node1}}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB}]
    guest: {io: [{writes: 70%, rate: 1/s}]}
timeline:
  - {at: 1s, fault: {machine: node2, crash: true, for: 100ms}}
  - {at: 3s, fault: {machine: node2, crash: true, for: 100ms}}
  - {at: 5s, fault: {machine: node2, crash: true, for: 100ms}}
end: {at: 20s}
expect: [office.quorum]
