# yaml-language-server: $schema=../../docs/orrery.schema.json
# The line between two server rooms is cut. Both nodes are well and reach the array.
# With a witness one half carries on. Without one neither half has a majority, and all VMs pause.
name: two nodes, cut in half, with and without a witness
vary: [{witness: array/witness, run: 4}, {witness: none, run: 0}]
networks: {lan: 1Gbit/s, heartbeat: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [1TiB], luns: {vms: 100GiB, witness: 1GiB}}
nodes:
  node1..node2: {memory: 16GiB, nics: [lan, heartbeat, storage]}
clusters:
  office:
    nodes: node*
    witness: $witness
    volumes: {Volume1: array/vms}
vms:
  web1..web4:
    cluster: office
    memory: 1GiB
    nics: [lan]
    disks: [{size: 10GiB, place: office/Volume1}]
timeline:
  - {at: 10s, fault: {between: node1, and: node2, partition: true, for: 2min}, as: cut}
end: {when: cut.end, then: 1min}
expect:
  - {always: office.without-quorum < 1s or node1.view == 2 or count(web*.state == running) == $run}
  - count(node*.removals == 1) * 4 == $run
  - each(web*.state == running) and each(node*.quorum)
report:
  - {show: office.without-quorum, heading: without quorum}
  - {show: max(web*.away), heading: longest downtime}
accept: [outage, unreachable, quorum-loss]   # they are what this lesson shows
