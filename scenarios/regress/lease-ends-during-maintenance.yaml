# A VM's lease ends while maintenance of its volume keeps it paused. An oracle expected it to run.
networks: {cluster: 1Gbit/s}
nodes:
  node1..node2: {memory: 256MiB, nics: [cluster], disks: [{size: 256MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 200kB/s}
    volumes: {Volume1: {size: 96MiB, mirror: 2, blank: false}}
vms:
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 50%, rate: 2/s, span: 2MiB}]}
accept: [added-faults]
timeline:
- {at: 1s, maintenance: {volume: office/Volume1, for: 40s}, as: fuzz4}
- {at: 2s, fault: {machine: node1, service-crash: true, for: 1s}, as: fuzz6}
end: {at: 50s}
expect: [db2.state == running]
