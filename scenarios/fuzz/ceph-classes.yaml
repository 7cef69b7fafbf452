# For `orrery fuzz`: Ceph with OSDs of unequal sizes in two device classes. With two hosts of OSDs, it lacks reporters.
name: Ceph with weights and device classes
hard-guests: true
ranges:
  last: [3, 2]
  small: [48MiB, 96MiB]
  reporters: [2, 1]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  osd1: {memory: 64MiB, nics: [lan, storage], disks: [{size: $small, model: nvme}, {size: 96MiB, model: nvme, count: 2}]}
  osd2..osd$last: {memory: 64MiB, nics: [lan, storage], disks: [{size: 128MiB, model: nvme}, {size: $small, model: nvme, count: 2}]}
  compute: {memory: 64MiB, nics: [lan, storage]}
clusters:
  lab:
    nodes: [osd*, compute]
    version: proxmox
    isolation: 5s
    ha: {lock-timeout: 20s, round: 2s}
    networks: {storage: none}
    pool:
      disks: osd*/disk*
      ceph: {network: storage, monitors: [osd1, osd2, compute], heartbeat-grace: 8s, down-reporters: $reporters}
      retire-after: 8s
      slab: 1MiB
      region: 64KiB
    volumes:
      fast: {size: 32MiB, mirror: 2, min-size: 1, disks: [osd*/disk1, osd*/disk2]}
      slow: {size: 32MiB, mirror: 2, min-size: 1, disks: osd*/disk3}
vms:
  db:
    cluster: lab
    node: osd1
    memory: 128KiB
    disks: [{size: 2MiB, place: lab/fast, as: fixed-vhd}, {size: 2MiB, place: lab/slow, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 1/s}, {disk: 2, writes: 50%, rate: 1/s}]}
timeline:
  - {at: 3s, live-migrate: {vm: db, to: compute}, outcome: succeeded}
  - {at: 13s, restart: db, outcome: succeeded}
end: {at: 22s}
expect: [lab.quorum]
