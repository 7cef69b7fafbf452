# For `orrery fuzz`: VMs on the shares of a file server, one of which moves between its two protocols.
name: a cluster keeps its VMs on shares
hard-guests: true
ranges:
  count: 2..4
  controllers: [1, 2]
  model: [flash-protected, flash, sas-7200]
  continuous: [true, false]
  witness: [filer/smb, none]
  format: [vhd, vhdx, part]
  limit: [0s, 30min]
  io:
    light: {writes: 50%, rate: 2/s, span: 2MiB}
    deep: {writes: 50%, rate: 10/s, depth: 4, size: 48KiB, align: 4KiB, span: 512KiB}
networks: {cluster: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: $controllers
    disks: [{size: 1GiB, model: $model}]
    shares:
      smb: {size: 256MiB, continuous: $continuous}
      nfs: {size: 256MiB, protocol: nfs}
nodes:
  node1..node$count: {memory: 256MiB, nics: [cluster, storage]}
clusters:
  office: {nodes: node*, witness: $witness, share-pause-limit: $limit}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/smb, as: vhd}]
    guest: {ledgers: [{every: 1s, records: 64}]}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/nfs, as: vhd}]
    guest: {ledgers: [{every: 1s, records: 64}]}
  db3:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/nfs, as: $format}]
    guest: {io: [$io]}
timeline:
  - {at: 8s, move-storage: {vm: db3, to: filer/smb}, outcome: succeeded}
end: {at: 20s}
expect:
  - office.quorum
  - filer/smb.state == online
  - each(db*.state == running)
