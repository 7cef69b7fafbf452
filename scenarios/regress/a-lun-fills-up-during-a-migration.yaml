# The requests of the paused VM wait for room, so the migration fails with a good reason.
name: a lun fills up during a migration
networks: {lan: 1Gbit/s, storage: 10Mbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    digests: true
    max-burst: 4KiB
    outstanding-r2ts: 16
    disks: [{size: 1GiB, space: 1MiB}]
    luns: {vms: 128MiB}
nodes:
  node1..node2: {memory: 32MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, pause-after: 2s}}}
vms:
  db:
    cluster: office
    memory: 2MiB
    disks: [{size: 4MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{size: 64KiB, depth: 16, writes: 100%, order: sequential, rate: 1/s}]}
accept: [added-faults]
timeline:
- {at: 14s, live-migrate: {vm: db, to: node2, storage: office/Volume1}, as: fuzz6}
end: {at: 20s}
expect:
- fuzz6.outcome == failed
