# The coordinator of a mirror hangs while VMs move, and opens a file after another has taken over.
networks: {cluster: 1Gbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [cluster], disks: [{size: 256MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 200kB/s}
    volumes: {Volume1: {size: 96MiB, mirror: 2, blank: false}}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{every: 1s, records: 64}]}
  db2: {cluster: office, memory: 1MiB}
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: db1, to: node2}, as: fuzz7}
- {at: 1160ms, drain: {node: node2}, as: fuzz4}
- {when: fuzz4.end, delay: 92ms, return: fuzz4, as: fuzz4-undo}
- {at: 1411627us, live-migrate: {vm: db2, to: node1, time-limit: 1s}, as: fuzz5}
- {when: fuzz5.step == disks, delay: 600us, fault: {machine: node3, crash: true, for: 275ms}, as: fuzz6}
- {at: 1742952us, fault: {machine: node1, freeze: true, for: 10s}, as: fuzz8}
end: {at: 20s}
