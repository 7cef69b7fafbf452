# The VM cannot start while the only current copy of its disk is on a node in quarantine.
name: a move waits for a copy in quarantine
networks: {lan: 1Gbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan], disks: [{size: 128MiB, model: nvme}]}
clusters:
  office:
    nodes: node*
    version: 2022
    isolation: 5s
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes:
      Volume1:
        size: 32MiB
        mirror: 2
        coordinator: node1
        after-full: stay-paused
        pause-after: 3s
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB}]
accept: [added-faults]
timeline:
- {at: 1s, fault: {machine: node2, crash: true, for: 100ms}}
- {at: 3s, fault: {machine: node2, crash: true, for: 100ms}}
- {at: 5s, fault: {machine: node2, crash: true, for: 100ms}}
- {at: 3.4s, move-storage: {vm: db, to: office/Volume1, as: vhdx, rate: 8Mbit/s}, as: fuzz1, outcome: failed}
- {call: {machine: "node3", name: rt_disk_submit, in: "submit", task: "pool session", object: "write"}, nth: 4, fault: {machine: node3, crash: true, for: 1s}, as: fuzz2}
- {call: {machine: "node3", name: rt_store_put, in: "log_store_count_boot", task: "cluster", object: "cluster/boot"}, nth: 2, fault: {machine: node3, call-hangs: true, for: 1s}, as: fuzz3}
- {at: 6s, move-vm: db, as: fuzz4, outcome: any}
end: {at: 60s}
