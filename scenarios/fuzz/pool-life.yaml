# For `orrery fuzz`: a pool on two equal networks rebuilds a dead drive, gets new ones, and has a node in maintenance.
name: a pool changes its drives
hard-guests: true
ranges:
  copies: [2, 3]
  model: [nvme, sas-7200]
  rate: [200kB/s, 100MB/s]
  domain: [node, rack]
networks: {smb1..smb2: 1Gbit/s}
nodes:
  node1..node2: {rack: left, memory: 256MiB, nics: [smb1, smb2], disks: [{size: 64MiB, model: $model, count: 2}]}
  node3..node4: {rack: right, memory: 256MiB, nics: [smb1, smb2], disks: [{size: 64MiB, model: $model, count: 2}]}
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, added-later: node4/disk2, fault-domain: $domain, retire-after: 2s, slab: 1MiB, region: 64KiB, repair-rate: $rate}
    volumes: {Volume1: {size: 32MiB, mirror: 3}, Volume2: {size: 32MiB, mirror: $copies}}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: office/Volume1, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 8/s, depth: 4, size: 48KiB, align: 4KiB}]}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: office/Volume2, as: vhd}]
    guest: {io: [{writes: 50%, rate: 4/s}]}
timeline:
  - {at: 4s, add-to-pool: node4, outcome: succeeded}
  - {at: 8s, fault: {disk: node2/disk1, dead: true, for: 16s}}
  - {at: 26s, storage-maintenance: node3, outcome: succeeded}
  - {at: 30s, storage-maintenance: {disks: node3, enable: false}, outcome: succeeded}
end: {at: 40s}
expect:
  - office.quorum
  - each(db*.state == running)
