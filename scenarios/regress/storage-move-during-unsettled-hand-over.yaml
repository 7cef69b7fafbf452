# The source had forgotten the VM's lock in its reboot. It moved the disks and erased the saved VM
# that the target was about to restore.
name: a rebooted source is asked to move the disks of a VM that it has given away
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns:
      shared: {size: 1GiB, shared: true}
      owned: {size: 1GiB, mount-time: 100ms, unmount-time: 100ms}
nodes:
  node1..node2: {memory: 256MiB, nics: [storage]}
vms:
  db1..db2:
    node: node1..node2
    memory: 1MiB
    disks: [{size: 2MiB, place: array/shared, as: vhd, bus: scsi}]
accept: [added-faults]
timeline:
- {at: 2s, every: 8s, times: 4, move-storage: {vm: db2, to: array/owned, rate: 4Mbit/s}, outcome: any}
- {at: 6s, every: 8s, times: 4, move-storage: {vm: db2, to: array/shared, rate: 4Mbit/s}, outcome: any}
- {at: 20s, quick-migrate: {vm: db2, to: node1}, as: fuzz2}
- {at: 20.1s, fault: {machine: node2, crash: true, for: 600ms}, as: fuzz4}
- {at: 20.7s, fault: {machine: array, crash: true, for: 1s}, as: fuzz6}
end: {at: 50s}
