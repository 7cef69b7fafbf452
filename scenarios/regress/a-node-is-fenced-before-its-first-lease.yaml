# The fence closes the disks of a VM that has run since the start. It has to boot again, and not go on without them.
name: a node is fenced before its first lease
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
    heartbeat: {threshold: 3}
    volumes: {Volume1: {lun: array/vms, coordinator: node1, backup-redirects: true}}
vms:
  web1..web2:
    cluster: office
    node: node1..node2
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, as: vhd, parent: base.vhd}]
    guest: {io: [{writes: 80%, rate: 30/min, flush-every: 3}]}
accept: [added-faults]
timeline:
- {at: 0s, fault: {machine: node1, store-latency: 2s, for: 20s}, as: fuzz4}
- {at: 20ms, fault: {machine: share, reboot: true, for: 9s}, as: fuzz5}
- {at: 2.1s, fault: {machine: node2, reboot: true, for: 1ms}, as: fuzz8}
- {when: fuzz8.end, power: {machine: web1, do: power-on}, as: fuzz8-undo}
- {at: 4s, fault: {machine: array, freeze: true, for: 20s}, as: fuzz7}
end: {at: 100s}
