# The target had moved a disk back to the array by then. The source erased it as its old copy.
name: a source learns late that its VM has moved with its disks
networks: {lan: 10Mbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {shared: {size: 1GiB, shared: true}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  db1..db2:
    node: node1..node2
    memory: 1MiB
    disks: [{size: 2MiB, used: 512KiB}, {size: 2MiB, place: array/shared, as: vhd, bus: scsi}]
    guest: {ledgers: [{disk: 2, records: 64, batch: 2, every: 500ms}]}
accept: [added-faults]
timeline:
- {at: 1s, every: 8s, times: 4, live-migrate: {vm: db1, to: node2, storage: local}, outcome: any}
- {when: live-migrate1-1.step == resume, delay: 900ms, fault: {between: node2, and: [node1], partition: true, for: 5s}, as: fuzz2}
- {when: live-migrate1-1.step == resume, fault: {link: node2/lan, delay: 1s, for: 500ms}, as: fuzz3}
- {when: live-migrate1-1.step == resume, delay: 2s, move-storage: {vm: db1, to: array/shared, as: vhd, rate: 1Mbit/s}, as: fuzz4}
end: {at: 20s}
