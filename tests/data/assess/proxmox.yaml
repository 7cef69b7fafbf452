# A cluster of Proxmox VE on Ceph, in which every part has a spare. tests/scripts/assess.sh plants blemishes in it.
networks:
  lan: {rate: 1Gbit/s, team: 2, switches: 2}
nodes:
  pve1: {memory: 8GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}, {size: 1GiB, model: nvme}]}
  pve2: {memory: 8GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}, {size: 1GiB, model: nvme}]}
  pve3: {memory: 8GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}, {size: 1GiB, model: nvme}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    reboot: 20s
    pool: {disks: pve*/disk*, ceph: {network: lan}, slab: 16MiB}
    volumes: {rbd: {size: 256MiB, mirror: 3}}
vms:
  db: {cluster: lab, node: pve1, memory: 64MiB, nics: [lan], disks: [{size: 32MiB, place: lab/rbd}], ha: {sid: 'vm:100'}, failover: {boot-time: 10s}}
