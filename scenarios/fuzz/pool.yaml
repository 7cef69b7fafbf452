# For `orrery fuzz`: VMs on mirrors, whose slabs and regions are small enough for requests to span them.
name: a cluster mirrors its volumes
hard-guests: true
ranges:
  count: 3..4
  copies: [2, 3]
  model: [nvme, flash, sas-7200]
  blank: [false, true]
  format: [vhd, part]
  rate: [200kB/s, 100MB/s]
  io:
    light: {writes: 50%, rate: 2/s, span: 2MiB}
    deep: {writes: 50%, rate: 10/s, depth: 4, size: 48KiB, align: 4KiB, span: 512KiB}
networks: {lan: 1Gbit/s, cluster: 1Gbit/s}
nodes:
  node1..node$count: {memory: 256MiB, nics: [lan, cluster], disks: [{size: 256MiB, model: $model}, {size: 256MiB, model: $model}]}
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 1MiB, region: 64KiB, repair-rate: $rate}
    volumes: {Volume1: {size: 96MiB, mirror: $copies, blank: $blank}}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{every: 1s, records: 64}]}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: office/Volume1, as: $format}]
    guest: {io: [$io]}
timeline:
  - {at: 8s, backup: {volume: office/Volume1, rate: 16Mbit/s}, outcome: succeeded}
end: {at: 20s}
expect:
  - office.quorum
  - office/Volume1.health == healthy
  - each(db*.state == running)
