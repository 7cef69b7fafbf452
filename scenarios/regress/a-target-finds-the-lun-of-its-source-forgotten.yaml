# The array has forgotten the owner. The target must wait for it, although only one VM lies on the LUN.
name: a target finds the lun of its source forgotten
networks:
  san1: {rate: 1Gbit/s, delay: 500us}
sans:
  a-array:
    portals: [san1]
    path-timeout: 10s
    disks: [{size: 8GiB, model: flash, lazy-cache: true, atomic: 512B}]
    luns:
      own: {size: 256MiB, mount-time: 1s, unmount-time: 100ms}
      one: 1GiB
      two: 1GiB
      vote: 512MiB
    paths: failover-only
    keeps-reservations: false
nodes:
  a1: {memory: 16MiB, nics: [san1], version: 2025}
  a2: {memory: 16MiB, nics: [san1], disks: [{size: 8GiB, model: sas-15k}], version: 2025}
vms:
  vm1:
    node: a2
    memory: 1MiB
    disks:
    - {size: 4MiB, as: vhdx, bus: scsi, place: local, used: 256KiB}
    - {size: 4MiB, as: vhd, bus: scsi, place: a-array/own, used: 256KiB}
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 1s}]}
  vm2: {node: a2, memory: 1MiB, stop-action: shut-down}
seed: 139200
accept: [added-faults]
timeline:
- {at: 8800ms, live-migrate: {vm: vm1, to: a1, storage: a-array/own}, as: story4, outcome: refused}
- {at: 2s, fault: {machine: a-array, crash: true, for: 9s}, as: fuzz2}
end: {at: 20s}
expect:
- vm1.io.failed == 0
