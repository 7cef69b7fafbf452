# A backup logs no event. The pause before it did, so the node must say when its I/O is direct again.
name: a pause ends in a backup
networks:
  storage: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB}
    max-burst: 4KiB
    paths: round-robin
nodes:
  node1..node3: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes:
      Volume1:
        lun: array/vms
        coordinator: node1
        write-through: true
        pause-after: 3s
        pause-limit: 3s
        backup-redirects: true
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: office/Volume1, as: vhdx}]
accept: [added-faults]
timeline:
- {at: 3s, backup: {volume: office/Volume1}}
- {at: 1s, quick-migrate: {vm: db, to: node3}, as: fuzz1}
end: {at: 200s}
expect:
- sequence: [node2.volume-event == 5120, node2.io.way == redirected, node2.volume-event == 5122]
