# A node in quarantine gives its pool no drives. If it has the only current copy, the VMs rightly wait.
name: the only current copy is in quarantine
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
nodes:
  node1..node3:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 64MiB, model: nvme, lazy-cache: true, latency: 20ms}]
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes:
      Volume1:
        size: 16MiB
        mirror: 2
        coordinator: node1
        after-full: stay-paused
        backup-redirects: false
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
      - {writes: 70%, size: 12KiB, align: 4KiB, rate: 1/s, depth: 4, phases: [{at: 1s, for: 7s, rate: 8/s}], burst: 4, fua: 50%, flush-every: 3}
  bystander:
    cluster: "office"
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB}]
    guest:
      io: [{writes: 50%, rate: 1/s, flush-every: 4, size: 28KiB, burst: 4, fua: 50%, depth: 4}]
seed: 58519
accept: [added-faults]
timeline:
- {at: 1500ms, fault: {machine: node2, crash: true, for: 1s}}
- {call: {machine: "node1", name: rt_wait, in: "link_await", task: "volume request"}, nth: 15, fault: {machine: node1, crash: true, for: 100ms}, as: fuzz1}
- {call: {machine: "node3", name: rt_store_put, in: "save_vote", task: "cluster", object: "cluster/vote", after: "cluster.lease"}, fault: {machine: node1, crash: true, for: 130s}, as: fuzz2}
- {call: {machine: "node2", name: rt_wait, in: "csv_send", task: "storage", after: "volume.vm-paused"}, fault: {machine: node1, crash: true, for: 130s}, as: fuzz3}
- {at: 265293ms, fault: {machine: node1, crash: true, for: 1s}, as: fuzz4}
end: {at: 400s}
expect: [bystander.state == paused]
