# One host cannot report the other, so Ceph blocks for 15 min and the VM ends in `error`. The checkup spent its start in that time.
# With the long grace, the checkup also gave up before Ceph could mark the host down.
name: a checkup starts a VM only when Ceph answers
vary: {grace: [20s, 30min]}
networks: {lan: 1Gbit/s}
nodes:
  osd1..osd2: {memory: 64MiB, nics: [lan], disks: [128MiB]}
  compute: {memory: 64MiB, nics: [lan]}
clusters:
  lab:
    nodes: [osd*, compute]
    version: proxmox
    pool: {disks: osd*/disk*, ceph: {network: lan, monitors: [osd1, osd2, compute], heartbeat-grace: $grace}, slab: 1MiB}
    volumes: {rbd: {size: 32MiB, mirror: 2, min-size: 1}}
vms:
  db: {cluster: lab, node: osd2, memory: 128KiB, disks: [{size: 2MiB, place: lab/rbd}]}
timeline:
  - {at: 5s, fault: {machine: osd2, crash: true}}
  - {at: 6s, checkup: {}, as: look}
end: {when: look.end, at-most: 1h}
expect:
  - db.state == running
  - reaches: an HA resource ends in the state error
