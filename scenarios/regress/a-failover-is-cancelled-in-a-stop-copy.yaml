# The cancellation turns the VM off, as it should. The oracle `liveness` must not object.
name: a failover is cancelled in a stop copy
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
  san1: {rate: 1Gbit/s, kind: sas}
sans:
  a-array:
    portals: [san1]
    link-down-timeout: 10s
    disks: [{size: 8GiB, model: sas-7200, keeps: none}]
    luns:
      other: {size: 256MiB, mount-time: 100ms, unmount-time: 1s}
      one: 1GiB
      two: 1GiB
      vote: 512MiB
    paths: round-robin
nodes:
  a1: {memory: 16MiB, nics: [lan, san1], version: 2025}
  a2:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 8GiB, model: nvme, lazy-cache: true}]
    migration: {setup: 0s, clean-up: 1s}
    version: 2025
  a4:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 8GiB, model: sas-15k, atomic: 512B, keeps: prefix}]
    version: 2025
  b1: {memory: 16MiB, nics: [lan], disks: [{size: 8GiB, model: flash}], version: 2025}
vms:
  vm1:
    node: a1
    memory: 128KiB
    disks: [{size: 2MiB, as: part, bus: ide, place: a-array/other}]
    starts-with-node: true
    replica: {to: b1, every: 30s, points: 0, as: vhdx, first-copy: done}
accept: [added-faults]
timeline:
- {at: 520ms, live-migrate: {vm: vm1, to: a2, storage: local}, as: story2}
- {at: 7540ms, fail-over: {vm: vm1, how: planned}, as: story5}
- {at: 14560ms, power: {machine: vm1, do: power-off}, as: story9}
- {at: 18560ms, fail-over: {vm: vm1, how: unplanned}}
- {at: 19560ms, fail-over: {vm: vm1, how: cancel}}
- {at: 19.1s, live-migrate: {vm: vm1, to: a4, storage: local}, as: fuzz8, outcome: failed}
end: {at: 20s}
