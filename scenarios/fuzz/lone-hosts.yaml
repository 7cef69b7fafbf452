# For `orrery fuzz`: hosts without a cluster save their VM when they shut down, and hand it on.
name: lone hosts that save their VMs, with LUNs, storage migrations, a resize and a replica
hard-guests: true
ranges:
  format: [vhdx, part, fixed-vhd]
  stop: [save, shut-down]
networks: {lan: {rate: 1Gbit/s, delay: 1ms}, san: {rate: 1Gbit/s, delay: 2ms}}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 2s
    disks: [{size: 8GiB, model: sas-15k, lazy-cache: true}]
    luns: {own: {size: 1GiB, mount-time: 300ms, unmount-time: 100ms}, open: {size: 1GiB, shared: true}}
nodes:
  h1..h3: {memory: 16MiB, nics: [lan, san], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: sas-7200, lazy-cache: true}]}
vms:
  web:
    node: h1
    memory: 256KiB
    stop-action: $stop
    starts-with-node: true
    dynamic-memory: {minimum: 128KiB, maximum: 1MiB}
    disks: [{size: 2MiB, as: $format}, {size: 1MiB, as: vhdx, bus: scsi}]
    guest:
      demand: {size: 128KiB, phases: [{every: 8s, for: 3s, size: 512KiB}]}
      balloon: {after: 1s}
      ledgers: [{records: 64, batch: 2, every: 1s}, {disk: 2, start: 1MiB, records: 64, batch: 1, every: 1s}]
    replica: {to: dr, every: 30s, first-copy: done, as: $format}
timeline:
  - {at: 1s, resize-disk: {vm: web, disk: 2, size: 2MiB, side: replica}, outcome: succeeded}
  - {at: 2s, resize-disk: {vm: web, disk: 2, size: 2MiB}, outcome: succeeded}
  - {at: 3s, snapshot: web, outcome: succeeded}
  - {at: 5s, live-migrate: {vm: web, to: h2, storage: array/own}, outcome: succeeded}
  - {at: 9s, shut-down: {machine: h2, for: 1s}, outcome: succeeded}
  - {at: 14s, quick-migrate: {vm: web, to: h3}, outcome: succeeded}
  - {at: 17s, delete-snapshot: web, outcome: succeeded}
  - {at: 18s, move-storage: {vm: web, to: array/open}, outcome: succeeded}
  - {at: 22s, live-migrate: {vm: web, to: h1, storage: local}, outcome: succeeded}
  - {at: 26s, shut-down: {machine: h1, for: 1s}, outcome: succeeded}
end: {at: 32s}
expect:
  - web.ledger.damaged == 0 and web.ledger.missing == web.replica.lost-records
