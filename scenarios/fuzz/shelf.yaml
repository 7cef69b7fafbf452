# For `orrery fuzz`: two hosts on a cable share a SAS shelf and a file server. The file sets few keys, so
# that the search can draw the others.
name: two hosts share a shelf of disks
hard-guests: true
networks:
  wire: {rate: 1Gbit/s, kind: cable}
  sas: {rate: 1Gbit/s, kind: sas}
  lan: 1Gbit/s
sans:
  shelf: {portals: [sas], disks: [1GiB], luns: {one: 64MiB}}
file-servers:
  nas: {portals: [lan], disks: [1GiB], shares: {vms: 128MiB}}
nodes:
  node1..node2: {cpu: intel/broadwell, memory: 16MiB, nics: [wire, sas, lan], disks: [256MiB, 256MiB]}
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 2MiB, place: shelf/one}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
  files:
    node: node2
    memory: 256KiB
    dynamic-memory: {minimum: 128KiB}
    disks: [{size: 2MiB, place: nas/vms}, {size: 1MiB, place: nas/vms, bus: scsi, attached: false}]
    guest: {demand: 128KiB, io: [{writes: 50%, rate: 2/s}]}
  mail:
    node: node1
    memory: 128KiB
    disks: [1MiB]
    replica: {to: node2, every: 30s, journal: {size: 16MiB, place: node1/disk2}}
    guest: {io: [{writes: 50%, rate: 1/s}]}
timeline:
  - {at: 1s, add-disk: {vm: files, disk: 2}, outcome: succeeded}
  - {at: 2s, move-storage: {vm: files, disk: 1, to: node2/disk2}, outcome: succeeded}
  - {at: 3s, live-migrate: {vm: db, to: node2}, outcome: succeeded}
  - {at: 5s, remove-disk: {vm: files, disk: 2}, outcome: succeeded}
end: {at: 8s}
