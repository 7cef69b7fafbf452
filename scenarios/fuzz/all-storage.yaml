# For `orrery fuzz`: one cluster with every kind of storage, and a VM whose disks lie on two kinds and move to a third.
name: a cluster has all kinds of storage
hard-guests: true
ranges:
  first: [office/fibre, office/mirror, filer/smb, filer/nfs]
  second: [office/iscsi, office/mirror, filer/smb, filer/nfs]
  third: [office/iscsi, office/fibre, office/mirror, filer/smb, filer/nfs]
  witness: [filer/smb, array/witness, none]
  continuous: [true, false]
networks: {cluster: 1Gbit/s, storage: 1Gbit/s, fabric: {rate: 8Gbit/s, kind: fibre-channel}}
sans:
  array: {portals: [storage], disks: [1GiB], luns: {vms: 128MiB, own: {size: 16MiB, shared: true}, witness: 16MiB}}
  fibre: {portals: [fabric], controllers: 2, disks: [1GiB], luns: {vms: 128MiB}}
file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks: [{size: 1GiB, model: flash}]
    shares: {smb: {size: 128MiB, continuous: $continuous}, nfs: {size: 128MiB, protocol: nfs}}
nodes:
  node1..node3: {memory: 256MiB, nics: [cluster, storage, fabric], disks: [{size: 256MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    witness: $witness
    pool: {disks: node*/disk1, slab: 1MiB, region: 64KiB}
    volumes: {iscsi: array/vms, fibre: fibre/vms, mirror: {size: 96MiB, mirror: 3}}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: $first, as: vhd}, {size: 4MiB, place: $second, as: vhd}]
    guest: {ledgers: [{every: 2s, records: 64}, {disk: 2, every: 2s, records: 64}]}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: $second, as: vhd}]
    guest: {ledgers: [{every: 2s, records: 64}]}
  db3:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: array/own}]
    guest: {ledgers: [{every: 2s, records: 64}]}
timeline:
  - {at: 8s, move-storage: {vm: db1, to: $third}, outcome: any} # the disk may be there already
end: {at: 20s}
expect:
  - office.quorum
  - each(db*.state == running)
