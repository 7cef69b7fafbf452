# For `orrery fuzz`: no cluster fences these hosts, and the target of a migration writes to their share.
name: lone hosts move a VM to a share
hard-guests: true
ranges:
  share:
    smb: {size: 256MiB}
    continuous: {size: 256MiB, continuous: true}
    nfs: {size: 256MiB, protocol: nfs}
  controllers: [1, 2]
networks: {lan: 100Mbit/s, storage: 1Gbit/s}
file-servers:
  filer: {portals: [storage], controllers: $controllers, disks: [1GiB], shares: {vms: $share}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage], disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 2MiB, used: 512KiB}]
    guest: {ledgers: [{every: 1s, records: 64}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: filer/vms}, as: first, outcome: succeeded}
  - {when: first.end, live-migrate: {vm: db, to: node3, storage: filer/vms}, as: second, outcome: succeeded}
  - {when: second.end, move-storage: {vm: db, to: filer/vms}, outcome: refused}
end: {at: 5s}
