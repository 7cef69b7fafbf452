# For `orrery fuzz`: two VMs share a parent on a small volume, and write while that is backed up.
name: differencing disks are backed up and restored
hard-guests: true
ranges:
  redirects: [true, false]
  kind: [software, hardware]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [{size: 1GiB, model: flash, lazy-cache: true}], luns: {vms: 64MiB}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, storage]}
clients:
  share: {nics: [lan]}
clusters:
  office:
    nodes: node*
    witness: share
    heartbeat: {threshold: 3}
    volumes: {Volume1: {lun: array/vms, coordinator: node1, backup-redirects: $redirects}}
vms:
  web1..web2:
    cluster: office
    node: node1..node2
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, as: vhd, parent: base.vhd}]
    guest: {io: [{writes: 80%, rate: 30/min, flush-every: 3, phases: [{at: 1500ms, for: 2s, rate: 15/s}]}]}
timeline:
  - {at: 2s, backup: {volume: office/Volume1, snapshot: $kind, rate: 40Mbit/s}, as: night, outcome: succeeded}
  - {at: 5s, restore: {vm: web2, from: night}, outcome: succeeded}
end: {at: 7s}
expect: [office.quorum, office/Volume1.state == direct, web1.state == running]
