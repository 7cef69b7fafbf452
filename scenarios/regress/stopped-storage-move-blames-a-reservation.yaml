# The node refused the move's requests because it was giving the VM up. The order then said that another node had reserved the volume.
name: a storage move whose node shuts down says that its VM was stopped
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {one: 1GiB, open: {size: 1GiB, shared: true}}}
nodes:
  n1..n3: {memory: 16MiB, nics: [lan, san]}
clusters:
  c: {nodes: n*, volumes: {One: array/one}}
vms:
  vm:
    cluster: c
    node: n2
    memory: 256KiB
    failover: {offline-action: save}
    disks: [{size: 2MiB, place: array/open, as: vhdx}, {size: 1MiB, place: array/open, as: vhdx}]
timeline:
  - {at: 2s, move-storage: {vm: vm, to: c/One}, as: move}
  - {at: 2020ms, shut-down: {machine: n2, for: 3s, vms: save}}
end: {at: 10s}
expect: [move.cause == vm-lost]
