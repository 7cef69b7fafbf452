# For `orrery fuzz`: a VM on a share changes hands three times. It has no cluster, even where its hosts have one.
name: hosts hand a VM on a share around
hard-guests: true
ranges:
  share:
    smb: {size: 256MiB}
    continuous: {size: 256MiB, continuous: true}
    nfs: {size: 256MiB, protocol: nfs}
  controllers: [1, 2]
  clusters: {none: {}, beside: {office: {nodes: node*}}}
networks: {lan: 100Mbit/s, storage: 1Gbit/s}
file-servers:
  filer: {portals: [storage], controllers: $controllers, disks: [1GiB], shares: {vms: $share}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage], disks: [1GiB]}
clusters: $clusters
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: filer/vms}]
    guest: {ledgers: [{every: 1s, records: 64}]}
timeline:
  - {at: 1s, quick-migrate: {vm: db, to: node2}, as: first, outcome: succeeded}
  - {when: first.end, live-migrate: {vm: db, to: node3}, as: second, outcome: succeeded}
  - {when: second.end, delay: 1s, quick-migrate: {vm: db, to: node1}, outcome: succeeded}
end: {at: 6s}
