# Five hosts with Ceph, for tests/scripts/ceph.sh. pve1 is the coordinator of the file system at first.
networks: {lan: 1Gbit/s, storage: 10Gbit/s}
nodes:
  pve1..pve5: {memory: 256MiB, nics: [lan, storage], disks: [{size: 64MiB, model: nvme, count: 2}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    networks: {storage: none}
    pool: {disks: pve*/disk*, slab: 1MiB, region: 64KiB, ceph: {network: storage, monitors: [pve1, pve3, pve5]}}
    volumes: {rbd: {size: 64MiB, mirror: 3, coordinator: pve1}}
vms:
  db:
    cluster: lab
    node: pve5
    memory: 1MiB
    disks: [{size: 16MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 2/s}]}
end: {at: 2min}
