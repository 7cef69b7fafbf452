# That login ended each session that the node opened, thousands of times a second.
name: an abandoned iSCSI login arrives a minute late
networks: {lan: 10Mbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns:
      shared: {size: 1GiB, shared: true}
      owned: {size: 1GiB, mount-time: 100ms, unmount-time: 100ms}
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
seed: 874913
accept: [added-faults]
timeline:
- {at: 1s, every: 8s, times: 4, live-migrate: {vm: db1, to: node2, over: [lan], storage: local}, outcome: any}
- {at: 5s, every: 8s, times: 4, live-migrate: {vm: db1, to: node1, over: [lan], storage: local}, outcome: failed}
- {at: 2s, every: 8s, times: 4, move-storage: {vm: db2, to: array/owned, rate: 4Mbit/s}, outcome: any}
- {at: 6s, every: 8s, times: 4, move-storage: {vm: db2, to: array/shared, rate: 4Mbit/s}, outcome: any}
- {when: live-migrate2-1.step == disks, delay: 0s, fault: {between: [node1], and: [node2], partition: true, for: 47494ms}, as: fuzz4}
- {at: 6009ms, fault: {switch: storage, crash: true, for: 15936ms}, as: fuzz13}
- {at: 6338ms, fault: {link: node2/storage, delay: 2s, direction: from, for: 24722ms}, as: fuzz12}
- {at: 28831ms, fault: {link: array/controller1/storage, down: true, for: 27416ms}, as: fuzz6}
end: {at: 72s}
expect: [node2/storage.bytes < 10MiB]
