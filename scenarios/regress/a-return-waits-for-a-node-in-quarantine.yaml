# A return waits a minute for its node, which is no hang.
name: a return waits for a node in quarantine
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan], disks: [{size: 64MiB, model: nvme, atomic: 512B}]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB, repair-depth: 1}
    volumes: {Volume1: {size: 16MiB, mirror: 3, coordinator: node1, write-through: false}}
    version: 2022
    isolation: 5s
vms:
  db:
    cluster: office
    node: node1
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB}]
    guest:
      io:
      - {writes: 70%, size: 12KiB, align: 4KiB, rate: 1/s, depth: 4, phases: [{at: 1s, for: 7s, rate: 8/s}], fua: 50%}
  bystander:
    cluster: "office"
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB}]
    guest:
      io:
      - {writes: 50%, rate: 1/s, flush-every: 4, size: 68KiB, fua: 50%, depth: 4, phases: [{at: 8.9s, for: 1500ms, rate: 15/s}]}
policy: xen-2005
thresholds: {journal-blocks: 12}
accept: [added-faults]
timeline:
- {at: 1500ms, fault: {machine: node2, crash: true, for: 1s}}
- {at: 6s, move-volume: {volume: office/Volume1, to: node3}}
- {at: 7s, replace-disk: node2/disk1}
- {at: 9s, put-file: {volume: office/Volume1, path: tmp/fuzz1.iso, size: 4KiB}, as: fuzz1}
- {when: fuzz1.end, delete-file: {volume: office/Volume1, path: tmp/fuzz1.iso}, as: fuzz1-undo}
- {at: 10s, fault: {machine: node2, crash: true, for: 15s}, as: fuzz3}
- {at: 26s, fault: {machine: node2, crash: true, for: 1s}, as: fuzz5}
- {at: 160s, drain: {node: node2}, as: fuzz6, outcome: failed}
- {when: fuzz6.end, return: fuzz6, as: fuzz6-undo, outcome: any}
end: {at: 220s}
