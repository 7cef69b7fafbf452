# For `orrery fuzz`: VMs write and move between the backups of a chain, from which one is restored.
name: incremental backups go to a repository
hard-guests: true
ranges:
  redirects: [true, false]
  depth: [1, 4]
  network: [lan, storage]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [{size: 1GiB, model: flash, lazy-cache: true}], luns: {vms: 128MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage]}
  vault: {memory: 16MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash, lazy-cache: true}]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    volumes: {Volume1: {lun: array/vms, coordinator: node1, backup-redirects: $redirects}}
policy: proxmox
vms:
  web1..web2:
    cluster: office
    node: node1..node2
    memory: 128KiB
    disks: [{size: 4MiB, used: 1MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 80%, rate: 1/s, flush-every: 3}]}
timeline:
  - {at: 2s, backup: {volume: office/Volume1, incremental: true, changed: 30%, to: vault, over: $network, depth: $depth}, outcome: succeeded}
  - {at: 4s, power: {machine: web2, do: pause}, outcome: succeeded}
  - {at: 4500ms, live-migrate: {vm: web2, to: node3}, outcome: succeeded}
  - {at: 5s, power: {machine: web2, do: resume}, outcome: succeeded}
  - {at: 10s, backup: {volume: office/Volume1, incremental: true, to: vault, rate: 20Mbit/s, depth: $depth}, as: night, outcome: succeeded}
  - {at: 14s, restore: {vm: web2, from: night}, outcome: succeeded}
end: {at: 16s}
expect: [office.quorum, web1.state == running]
