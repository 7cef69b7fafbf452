# yaml-language-server: $schema=../../docs/orrery.schema.json
# An administrator keeps migrations off the storage network, and then removes a virtual network
# that is still needed. `orrery validate --verbose` lists what each NIC serves.
name: uses are unbound from NICs, and a virtual network is removed
networks: {lan: 1Gbit/s, storage: 1Gbit/s, cluster: 10Gbit/s}
sans:
  array: {portals: [storage], disks: [1TiB], luns: {vms: 100GiB}}
nodes:
  node1..node3: {memory: 16GiB, nics: [lan, storage, cluster]}
clients:
  alice: {nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  web:
    cluster: office
    node: node1
    memory: 64MiB
    nics: [lan]
    disks: [{size: 10GiB, place: office/Volume1}]
timeline:
  - {at: 0s, unbind: {link: node*/storage, use: migration}}
  - {at: 0s, ping: {from: alice, to: web}, as: ping}
  - {at: 5.5s, live-migrate: {vm: web, to: node2}, as: move}
  - {at: 10.5s, remove-virtual-network: node2/lan}
  - {at: 15.5s, bind: {link: node2/lan, use: vms}}
end: {at: 20s}
expect:
  - move.outcome == succeeded and move.goodput > 1Gbit/s
  - ping.lost == 5
