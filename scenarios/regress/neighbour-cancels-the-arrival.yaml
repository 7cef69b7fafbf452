# Turning a VM off cancelled all who waited to take its LUN, so the other VM there did not start on its node.
name: a VM starts while its neighbour is turned off
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 30s, disks: [1GiB], luns: {own: 256MiB}}
clusters:
  office: {nodes: node*}
vms:
  vm1: {running: false, cluster: office, node: node2, memory: 64KiB, disks: &own [{size: 4MiB, place: array/own}]}
  vm2:
    cluster: office
    node: node2
    memory: 64KiB
    disks: *own
    guest: {io: [{writes: 30%, rate: 5/s, span: 64KiB}]}
timeline:
  - {at: 0s, fault: {link: node2/storage, down: true, for: 6s}}
  - {at: 3s, power: {machine: vm1, do: power-on}}
  - {at: 4s, power: {machine: vm2, do: power-off}}
end: {at: 30s}
expect:
  - vm1.state == running and vm1.node == node2
