# yaml-language-server: $schema=../../docs/orrery.schema.json
name: a VM stays on a node that has lost its NFS share
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  nas: {portals: [storage], disks: [4GiB], shares: {vms: {size: 1GiB, protocol: nfs}}}
nodes:
  pve1..pve3: {memory: 256MiB, nics: [lan, storage]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  db:
    cluster: lab
    node: pve3
    memory: 4MiB
    disks: [{size: 4MiB, place: nas/vms}]
    guest: {io: [{rate: 1/s}]}
timeline:
  - {at: 10s, fault: {link: pve3/storage, down: true, for: 3min}}
end: {at: 5min}
expect:
  - db.node == pve3 and db.away == 0s
  - db.io.longest-stall > 170s
