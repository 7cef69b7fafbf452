extends: array.yaml
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  db:
    cluster: office
    node: node1
    memory: 2GiB
    disks: [{size: 20GiB, place: office/Volume1}]
    guest: {io: [{size: 64KiB, rate: 200/s, writes: 100%, depth: 4}]}
    failover: {boot-time: 10s}
timeline:
  - {at: 20s, fault: {machine: node1, crash: true}, as: crash}
end: {at: 80s}
