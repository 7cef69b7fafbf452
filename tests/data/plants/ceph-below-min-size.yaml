# Two of three OSDs die, and the monitors keep their quorum.
networks: {storage: 10Gbit/s}
nodes:
  pve1..pve3: {memory: 1GiB, nics: [storage], disks: [{size: 64MiB, model: nvme}]}
clusters:
  lab:
    nodes: pve*
    pool: {disks: pve*/disk*, slab: 1MiB, ceph: storage}
    volumes: {rbd: {size: 32MiB, mirror: 3, coordinator: pve1}}
vms:
  db:
    cluster: lab
    node: pve1
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 2/s}]}
timeline: [{at: 5s, fault: {disk: [pve2/disk1, pve3/disk1], dead: true}}]
end: {at: 1min}
accept: [still-down/lab/rbd]
