# The VM is down only until its node has rebooted. The failover had the cluster leave it off, failed, and did not take
# that back.
name: planned failover of a VM that is down
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 3s
    disks: [{size: 8GiB, model: flash, lazy-cache: true}]
    luns: {one: 1GiB, two: 1GiB, open: {size: 1GiB, shared: true}}
nodes:
  n1..n3: {memory: 16MiB, nics: [lan, san]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
clusters:
  c:
    nodes: n*
    version: none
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
    failover: {offline-action: save}
    disks: [{size: 2MiB, place: c/One, as: vhdx}, {size: 1MiB, place: c/One, as: vhdx, bus: scsi}]
    guest:
      ledgers: [{records: 64, batch: 2, every: 1s}, {disk: 2, records: 64, batch: 1, every: 1s}]
      io: [{writes: 60%, rate: 2/s, start: 1MiB, span: 32KiB}]
    replica: {to: dr, every: 30s, first-copy: done, resync: {from: 0s, for: 24h}}
accept: [added-faults]
timeline:
- {at: 2500ms, snapshot: vm}
- {at: 6s, shut-down: {machine: c, for: 1s}}
- {at: 20s, move-storage: {vm: vm, to: c/Two}, outcome: refused}
- {at: 28s, fail-over: {vm: vm, to: replica, how: planned}, outcome: failed}
- {at: 10ms, fault: {switch: san, crash: true, for: 1s}, as: fuzz7}
- {at: 1s, fault: {switch: san, crash: true, for: 50s}, as: fuzz4}
end: {at: 5min}
expect:
- vm.state == running or vm.node == dr
