# Drives in maintenance are no copies, so the mirror cannot spare another node.
name: a pool changes its drives
networks: {smb2: 1Gbit/s}
nodes:
  node1..node2:
    rack: left
    memory: 256MiB
    nics: [smb2]
    disks: [{size: 64MiB, model: nvme, count: 2}]
  node3..node4:
    rack: right
    memory: 256MiB
    nics: [smb2]
    disks: [{size: 64MiB, model: nvme, count: 2}]
clusters:
  office:
    nodes: node*
    pool:
      disks: node*/disk*
      added-later: node4/disk2
      fault-domain: node
      retire-after: 2s
      slab: 1MiB
      region: 64KiB
      repair-rate: 200kB/s
    volumes: {Volume1: {size: 32MiB, mirror: 3}, Volume2: {size: 32MiB, mirror: 2}}
vms:
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: office/Volume2, as: vhd}]
    guest: {io: [{writes: 50%, rate: 4/s}]}
accept: [added-faults]
timeline:
- {at: 8s, fault: {disk: node2/disk1, dead: true, for: 16s}}
- {at: 26s, storage-maintenance: node3}
- {call: {machine: "node2", name: rt_disk_submit, in: "submit", task: "pool drive", object: "write"}, fault: {machine: node2, crash: true, for: 130s}, as: fuzz1}
end: {at: 200s}
