# For `orrery fuzz`: Ceph gets an OSD and loses one, while guests snapshot, grow their disks and move, and a volume is backed up.
name: Ceph changes its OSDs
hard-guests: true
ranges:
  copies: [2, 3]
  rate: [200kB/s, 100MB/s]
  osds: [pve*/disk*, pve*/disk1]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  pve1..pve4: {memory: 256MiB, nics: [lan, storage], disks: [{size: 64MiB, model: nvme, count: 2}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    ha: {lock-timeout: 20s, round: 2s}
    networks: {storage: none}
    pool:
      disks: pve*/disk*
      added-later: pve4/disk2
      ceph: {network: storage, monitors: [pve2, pve3, pve4], heartbeat-grace: 8s}
      retire-after: 2s
      slab: 1MiB
      region: 64KiB
      repair-rate: $rate
    volumes: {rbd: {size: 64MiB, mirror: 3}, scratch: {size: 32MiB, mirror: $copies, min-size: 1, disks: $osds}}
vms:
  db:
    cluster: lab
    node: pve1
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 4/s, depth: 4, size: 48KiB, align: 4KiB}]}
  dns:
    cluster: lab
    node: pve2
    memory: 1MiB
    migration: restart
    failover: {boot-time: 2s}
    disks: [{size: 4MiB, place: lab/scratch, as: vhd}]
    guest: {io: [{writes: 50%, rate: 2/s}]}
timeline:
  - {at: 4s, add-to-pool: pve4, outcome: succeeded}
  - {at: 6s, snapshot: db, outcome: succeeded}
  - {at: 8s, fault: {disk: pve2/disk1, dead: true, for: 16s}}
  - {at: 26s, live-migrate: {vm: dns, to: pve3}, outcome: succeeded}
  - {at: 30s, backup: {volume: lab/scratch}, outcome: succeeded}
end: {at: 40s}
expect:
  - lab.quorum
