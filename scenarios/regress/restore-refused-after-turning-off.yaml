# A restore had turned its VM off when the node lost the VM. It was reported as refused, which promises that nothing has changed.
name: a node is cut off while a restore turns its VM off
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {vms: 64MiB}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, storage]}
clients:
  share: {nics: [lan]}
clusters:
  office:
    nodes: node*
    witness: share
    volumes: {Volume1: {lun: array/vms, coordinator: node1, backup-redirects: true}}
vms:
  web1..web2:
    cluster: office
    node: node1..node2
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, as: vhd, parent: base.vhd}]
timeline:
  - {at: 2s, backup: {volume: office/Volume1, rate: 40Mbit/s}, as: night}
  - {at: 4s, fault: {between: node1, and: [node2], partition: true, one-way: true, for: 9s}}
  - {at: 5s, restore: {vm: web2, from: night}, as: back}
  - {at: 20s, checkup: {}, as: look}
end: {when: look.end, at-most: 30min}
expect:
  - reaches: a restore cannot store that its VM is off
  - back.outcome == failed
  - web2.state == running
