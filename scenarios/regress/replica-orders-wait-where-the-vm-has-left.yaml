# Each order that had queued on hv2 waited a minute for a journal that had moved away with its VM.
name: replica orders wait where the VM has left
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  hv1..hv2: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
vms:
  db:
    node: hv1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: vhdx, bus: scsi}]
    replica: {to: dr, every: 30s, points: 1, as: vhdx}
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: db, to: hv2, storage: local}}
- {at: 7s, fail-over: {vm: db, how: planned}, outcome: refused}
- {at: 10s, fail-over: {vm: db, how: planned}, outcome: refused}
- {at: 12s, live-migrate: {vm: db, to: hv1, storage: local}}
- {at: 2s, fault: {link: hv2/lan, down: true, for: 4s}, as: fuzz1}
- {at: 2.2s, fail-over: {vm: db, how: planned}, as: fuzz5, outcome: refused}
- {at: 7s, fault: {link: dr/lan, down: true, for: 3s}, as: fuzz8}
end: {at: 130s}
