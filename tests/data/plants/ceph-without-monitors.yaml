# The only monitor crashes. Its host has no OSD, so all copies are left.
networks: {storage: 10Gbit/s}
nodes:
  pve1..pve3: {memory: 1GiB, nics: [storage], disks: [{size: 64MiB, model: nvme}]}
  pve4: {memory: 1GiB, nics: [storage]}
clusters:
  lab:
    nodes: pve*
    pool: {disks: pve1..pve3/disk*, slab: 1MiB, ceph: {network: storage, monitors: pve4}}
    volumes: {rbd: {size: 32MiB, mirror: 3, coordinator: pve1}}
vms:
  db:
    cluster: lab
    node: pve1
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 2/s}]}
timeline: [{at: 5s, fault: {machine: pve4, crash: true}}]
end: {at: 1min}
accept: [still-down/lab/rbd]
