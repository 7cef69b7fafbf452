# A migration fails and resumes a guest that the cluster is shutting down. The VM is then off by order, and not lost.
name: a vm resumes while it is shut down
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
nodes:
  node1..node3:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 64MiB, model: nvme}]
    dirty-log: write-protect
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB, repair-depth: 1}
    volumes:
      Volume1:
        size: 16MiB
        mirror: 2
        coordinator: node1
        after-full: stay-paused
        write-through: false
    quorum: dynamic-nodes
    on-shutdown: save
    version: 2008-r2
vms:
  db:
    cluster: office
    node: node1
    memory: 1164KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB}]
    when-full: pause
accept: [added-faults]
timeline:
- {at: 1s, maintenance: {volume: office/Volume1, for: 1s}, as: fuzz3}
- {at: 1s, live-migrate: {vm: db, to: node3}, as: fuzz4, outcome: failed}
- {at: 1s, fault: {machine: db, freeze: true, for: 5s}, as: fuzz6}
end: {at: 70s}
expect: [db.state == powered-down, db.group == offline]
