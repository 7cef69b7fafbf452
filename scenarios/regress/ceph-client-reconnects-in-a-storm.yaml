# A client that could not send reconnected without a pause. Each time it sent its requests again, and the primaries queued them all.
name: a client of Ceph cannot send its requests for three seconds
networks: {storage: 1Gbit/s}
nodes:
  pve1..pve4: {memory: 64MiB, nics: [storage], disks: [{size: 64MiB, model: nvme, iops: 300}]}
clusters:
  lab:
    nodes: pve*
    pool: {disks: pve*/disk*, slab: 1MiB, region: 64KiB, ceph: storage}
    volumes: {rbd: {size: 32MiB, mirror: 3}}
vms:
  db:
    cluster: lab
    node: pve2
    memory: 1MiB
    disks: [{size: 4MiB, place: lab/rbd, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 40/s, depth: 8}]}
timeline:
  - {call: {machine: pve2, name: rt_write, task: storage, object: port 5446}, nth: 20, fault: {machine: pve2, call-fails: true, for: 3s}}
end: {at: 10s}
expect:
  - db.io.failed == 0 and db.io.longest-stall < 4s
  - storage.frames < 30000
