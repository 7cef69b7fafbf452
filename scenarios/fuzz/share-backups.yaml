# For `orrery fuzz`: a file server backs up a share, and uses the space of a failed backup again.
name: VMs on a share are backed up and restored
hard-guests: true
ranges:
  protocol: [nfs, smb]
  controllers: [2, 1]
  depth: [1, 4]
  format: [vhd, vhdx, part]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage, lan]
    controllers: $controllers
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    shares: {vms: {size: 512MiB, protocol: $protocol}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage]}
  vault: {memory: 16MiB, nics: [lan], disks: [{size: 1GiB, model: flash, lazy-cache: true}]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}}
vms:
  web1..web2:
    cluster: office
    node: node1..node2
    memory: 128KiB
    disks: [{size: 4MiB, used: 1MiB, place: filer/vms, as: $format}]
    guest: {io: [{writes: 80%, rate: 1/s, flush-every: 3}]}
timeline:
  - {at: 2s, backup: {volume: filer/vms, incremental: true, changed: 30%, to: vault, depth: $depth}, outcome: succeeded}
  - {at: 5s, backup: {volume: filer/vms, to: vault, fails-after: 1MiB, depth: $depth}, outcome: failed}
  - {at: 10s, backup: {volume: filer/vms, incremental: true, to: vault, delete-failed: true, rate: 20Mbit/s, depth: $depth}, as: night, outcome: succeeded}
  - {at: 10500ms, live-migrate: {vm: web2, to: node3}, outcome: succeeded}
  - {at: 14s, restore: {vm: web2, from: night}, outcome: succeeded}
end: {at: 16s}
expect: [office.quorum, web1.state == running]
