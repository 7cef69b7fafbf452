# The guest hangs when the failover asks it to shut down, and then crashes. Nobody may go on waiting for it.
name: a guest dies while it is asked to shut down
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  hv1: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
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
- {at: 7s, fail-over: {vm: db, how: planned}, outcome: failed}
- {at: 1s, fault: {machine: db, freeze: true, for: 10s}, as: fuzz8}
- {at: 8s, power: {machine: db, do: crash}, as: fuzz3}
- {when: fuzz3.end, power: {machine: db, do: power-on}, as: fuzz3-undo}
end: {at: 100s}
expect:
- fail-over1.duration < 2s
- db.state == running
