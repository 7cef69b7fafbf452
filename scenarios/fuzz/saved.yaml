# For `orrery fuzz`: orders meet a VM that is saved or off.
name: a VM is changed while it is saved or off, and then goes on
hard-guests: true
ranges:
  format: [vhdx, vhd, part]
  version: [none, 2008-r2, 2022]
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array: {portals: [san], controllers: 2, path-timeout: 3s, disks: [{size: 8GiB, model: flash, lazy-cache: true}], luns: {one: 1GiB, two: 1GiB, open: {size: 1GiB, shared: true}}}
nodes:
  n1..n3: {memory: 16MiB, nics: [lan, san]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
clusters:
  c: {nodes: n*, version: $version, isolation: 0s, heartbeat: {threshold: 3}, volumes: {One: {lun: array/one, write-through: false, backup-saves: true}, Two: array/two}}
vms:
  vm:
    cluster: c
    node: n1
    memory: 256KiB
    backup-service: false
    online-resize: scsi
    failover: {offline-action: save}
    disks: [{size: 2MiB, place: c/One, as: $format}, {size: 1MiB, place: c/One, as: vhdx, bus: scsi}]
    guest:
      ledgers: [{records: 64, batch: 2, every: 1s}, {disk: 2, records: 64, batch: 1, every: 1s}]
      io: [{writes: 60%, rate: 2/s, start: 1MiB, span: 32KiB}]
    replica: {to: dr, every: 30s, first-copy: done, resync: {from: 0s, for: 24h}}
timeline:
  - {at: 2s, backup: {volume: c/One, rate: 100Mbit/s}, outcome: succeeded}
  - {at: 2500ms, snapshot: vm, outcome: succeeded}
  - {at: 6s, shut-down: {machine: c, for: 1s}, outcome: succeeded}
  - {at: 10s, delete-snapshot: vm, outcome: succeeded}
  - {at: 11s, move-storage: {vm: vm, to: array/open}, outcome: succeeded}
  - {at: 16s, fail-over: {vm: vm, to: replica, how: test, for: 6s}, outcome: succeeded}
  - {at: 17s, quick-migrate: {vm: vm, to: n2}, outcome: any}
  - {at: 17010ms, remove-disk: {vm: vm, disk: 2}, outcome: refused}
  - {at: 20s, move-storage: {vm: vm, to: c/Two}, outcome: any}
  - {at: 20100ms, shut-down: {machine: n2, for: 3s, vms: save}, outcome: succeeded}
  - {at: 28s, fail-over: {vm: vm, to: replica, how: planned}, outcome: succeeded}
end: {at: 36s}
expect:
  - vm.ledger.damaged == 0 and vm.ledger.missing == vm.replica.lost-records
  - vm.state == running or vm.node == dr or vm.replica.to != dr # handed over, but dr may lack the memory
