# A reboot waits five minutes for its node to rejoin, which a quarantined one does not.
name: reboot waits for a quarantined node
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 3s
    disks: [{size: 8GiB, model: flash, lazy-cache: true}]
    luns: {one: 1GiB, two: 1GiB, open: {size: 1GiB, shared: true}}
nodes:
  n1..n2: {memory: 16MiB, nics: [lan, san]}
clusters:
  c:
    nodes: n*
    version: 2022
    isolation: 0s
    heartbeat: {threshold: 3}
    volumes: {One: {lun: array/one, write-through: false, backup-saves: true}, Two: array/two}
vms:
  vm:
    cluster: c
    node: n1
    memory: 256KiB
    backup-service: false
    online-resize: scsi
    disks: [{size: 1MiB, place: c/One, as: vhdx, bus: scsi}]
accept: [added-faults]
timeline:
- {at: 11s, move-storage: {vm: vm, to: array/open}}
- {at: 20100ms, shut-down: {machine: n2, for: 3s, vms: save}, outcome: any}
- {at: 11s, fault: {link: n2/lan, delay: 5s, direction: to, for: 10s}, as: fuzz2}
end: {at: 200s}
