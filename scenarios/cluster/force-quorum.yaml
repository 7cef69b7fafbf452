# yaml-language-server: $schema=../../docs/orrery.schema.json
# Two of three nodes fail, and the administrator forces quorum on the third. When a second node is
# back the forced state ends by itself, so the next loss of the majority stops the cluster again.
name: forced quorum, and its end
networks: {lan: 1Gbit/s, heartbeat: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [1TiB], luns: {vms: 100GiB, witness: 1GiB}}
nodes:
  node1..node3: {memory: 16GiB, nics: [lan, heartbeat, storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: array/vms}
    version: none
vms:
  web1..web4:
    cluster: office
    memory: 1GiB
    nics: [lan]
    disks: [{size: 10GiB, place: office/Volume1}]
    failover: {boot-time: 0s}
timeline:
  - {at: 10s, fault: {machine: [node1, node2], crash: true}}
  - {at: 30s, force-quorum: node3, as: force}
  - {at: 60s, power: {machine: node2, do: power-on}, as: repair}
  - {at: 90s, fault: {machine: node2, crash: true}}
end: {at: 2min}
expect:
  - {within: 15s, after: force.start, holds: office.forced and each(web*.state == running)}
  - {within: 5s, after: repair.start, holds: not office.forced and office.votes == 3}
  - not office.quorum and count(web*.state == running) == 0
