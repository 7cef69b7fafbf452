# The first order was given up with its node, and the volume stayed in maintenance. The second never ended.
name: a timed mode is turned off, whichever nodes are lost
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 32MiB, nics: [lan]}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node3}}}
vms:
  db:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 2MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 1, every: 20s}]}
timeline:
  - {at: 5s, maintenance: {volume: office/Volume1, for: 90s}, as: first}
  - {at: 10s, fault: {machine: node3, freeze: true}}
  - {at: 100s, maintenance: {volume: office/Volume1, for: 5s}, as: second}
  - {at: 102s, fault: {machine: [node1, node2], crash: true, for: 310s}}
end: {at: 450s}
expect:
  - first.outcome == succeeded and second.outcome == failed and second.end < 410s
  - db.state == running and db.ledger.missing == 0
