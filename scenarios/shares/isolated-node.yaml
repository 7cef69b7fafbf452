# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node of Windows Server 2016 loses sight of its cluster, but not of its storage. Its VM on a share
# runs on, and the one on a shared volume is paused. The witness is a share too.
name: a node is isolated
networks: {cluster: 1Gbit/s, storage: 10Gbit/s}
sans:
  array: {portals: [storage], disks: [100GiB], luns: {vms: 20GiB}}
file-servers:
  filer: {portals: [storage], disks: [100GiB], shares: {vms: {size: 20GiB, continuous: true}, quorum: 1GiB}}
nodes:
  hv1..hv4: {memory: 4GiB, nics: [cluster, storage]}
clusters:
  prod: {nodes: hv*, version: 2016, witness: filer/quorum, volumes: {Volume1: array/vms}}
vms:
  on-share:
    cluster: prod
    node: hv4
    memory: 16MiB
    disks: [{size: 1GiB, place: filer/vms}]
    guest: {ledgers: [{every: 1s, records: 256}]}
  on-volume:
    cluster: prod
    node: hv4
    memory: 16MiB
    disks: [{size: 1GiB, place: prod/Volume1}]
    guest: {ledgers: [{every: 1s, records: 256}]}
timeline:
  - {at: 5s, fault: {link: hv4/cluster, down: true, for: 60s}}
end: {at: 80s}
expect:
  - on-share.io.pauses == 0 and on-share.restarts == 0 and on-share.io.longest-stall < 1s
  - on-volume.io.pauses == 1
