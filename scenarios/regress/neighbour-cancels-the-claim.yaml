# Turning a VM off cancelled all who waited to take its LUN, so no disk could be added there.
name: a disk is added on a LUN whose VM is turned off
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 30s, disks: [1GiB], luns: {own: 256MiB, old: 256MiB}}
clusters:
  office: {nodes: node*}
vms:
  vm1: {cluster: office, node: node2, memory: 64KiB, disks: [{size: 4MiB, place: array/old}]}
  vm2:
    cluster: office
    node: node2
    memory: 64KiB
    disks: [{size: 4MiB, place: array/own}]
    guest: {io: [{writes: 30%, rate: 5/s, span: 64KiB}]}
timeline:
  - {at: 0s, fault: {link: node2/storage, down: true, for: 6s}}
  - {at: 3s, add-disk: {vm: vm1, size: 1MiB, place: array/own}, as: add}
  - {at: 4s, power: {machine: vm2, do: power-off}}
end: {at: 30s}
expect:
  - add.outcome == succeeded
