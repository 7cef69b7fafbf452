# For `orrery fuzz`: a small mirror misses writes, gets a new drive and another coordinator, so that faults meet its repairs.
name: a mirror is repaired twice
hard-guests: true
ranges:
  copies: [2, 3]
  model: [nvme, flash]
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan], disks: [{size: 64MiB, model: $model}]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes: {Volume1: {size: 16MiB, mirror: $copies, coordinator: node1}}
vms:
  db:
    cluster: office
    node: node1
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1}]
    guest:
      io: [{writes: 70%, size: 12KiB, align: 4KiB, rate: 1/s, depth: 4, phases: [{at: 1s, for: 7s, rate: 8/s}]}]
timeline:
  - {at: 1500ms, fault: {machine: node2, crash: true, for: 1s}}
  - {at: 6s, move-volume: {volume: office/Volume1, to: node3}, outcome: succeeded}
  - {at: 7s, replace-disk: node2/disk1, outcome: succeeded}
end: {at: 12s}
expect: [office.quorum, office/Volume1.health == healthy, db.state == running or office/Volume1.free < 8MiB]
