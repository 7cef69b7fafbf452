# For `orrery fuzz`: Ceph under Proxmox VE, with the timers of both shortened. A host stays off until its OSDs are out.
name: a Proxmox VE cluster on Ceph
hard-guests: true
ranges:
  count: [4, 3, 5]
  least: [2, 1]
  grace: [8s, 20s]
  noout: [patch, never, always]
  reporters: [2, 1]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  pve1..pve$count: {memory: 256MiB, nics: [lan, storage], disks: [{size: 64MiB, model: nvme, count: 2}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    ha: {shutdown-policy: migrate, lock-timeout: 20s, round: 2s}
    networks: {storage: none}
    pool:
      disks: pve*/disk*
      ceph: {network: storage, monitors: [pve1, pve2, pve3], heartbeat-grace: $grace, noout: $noout, down-reporters: $reporters}
      retire-after: 8s
      slab: 1MiB
      region: 64KiB
    volumes: {rbd: {size: 32MiB, mirror: 3, min-size: $least}}
vms:
  db1..db2:
    cluster: lab
    node: pve1..pve2
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 4/s, depth: 2}]}
  lone:
    cluster: lab
    node: pve2
    ha: ignored
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 2/s}]}
timeline:
  - {at: 5s, live-migrate: {vm: db2, to: pve3}, outcome: succeeded}
  - {at: 12s, shut-down: {machine: pve1, for: 15s}, outcome: succeeded}
end: {at: 45s}
expect:
  - lab.quorum
