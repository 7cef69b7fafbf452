# A pool of Ceph, one of whose hosts is shut down.
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 256MiB, nics: [lan], disks: [64MiB]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    pool:
      disks: pve*/disk*
      ceph: {network: lan, heartbeat-grace: 8s, noout: never}
      slab: 1MiB
      region: 64KiB
    volumes: {rbd: {size: 16MiB, mirror: 3, min-size: 2}}
vms:
  db:
    cluster: lab
    node: pve2
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 4/s}]}
timeline:
  - {at: 5s, shut-down: {machine: pve1, for: 15s}}
end: {at: 30s}
