# A VM could be started on its old disks while its migration was in doubt, and lost those writes.
name: two nodes with disks of their own, and an array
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
    guest:
      io: [{writes: 50%, rate: 5/s, span: 128KiB, flush-every: 4}]
      ledgers: [{disk: 2, records: 64, batch: 2, every: 500ms}]
seed: 517717
accept: [added-faults]
timeline:
- {at: 1s, every: 8s, times: 4, live-migrate: {vm: db1, to: node2, storage: local}, outcome: any}
- {at: 5s, every: 8s, times: 4, live-migrate: {vm: db1, to: node1, storage: local}, outcome: any}
- {at: 14.7095s, fault: {machine: node1, crash: true, for: 5s}, as: fuzz1}
- {at: 20s, power: {machine: db1, do: crash}, as: fuzz3}
- {when: fuzz3.end, power: {machine: db1, do: power-on}, as: fuzz3-undo}
end: {at: 50s}
