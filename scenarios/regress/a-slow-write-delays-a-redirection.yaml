# The change of way waits for a write that takes longer than pause-limit. The volume is not lost, and its VM must not be given up.
name: a slow write delays a redirection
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
        backup-redirects: false
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: office/Volume1, as: vhdx}]
accept: [added-faults]
timeline:
- {at: 3s, redirect: {volume: office/Volume1, for: 4s}}
- {at: 1s, quick-migrate: {vm: db, to: node3}, as: fuzz1}
end: {at: 20s}
expect:
- never: node2.io.way == offline
- sequence: [node2.io.way == paused, node2.io.way == direct]
