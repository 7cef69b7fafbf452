# Its memory knows other disks, so it boots.
name: a saved VM is started while a disk is added
networks: {st: 1Gbit/s}
sans:
  array: {portals: [st], disks: [{size: 1GiB, model: flash}], luns: {one: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}, two: {size: 256MiB, mount-time: 10ms, unmount-time: 10ms}}}
nodes:
  host: {memory: 64MiB, nics: [st], disks: [1GiB, 1GiB], migration: {max-storage-moves: 1}}
vms:
  web: {node: host, memory: 8MiB, stop-action: save, disks: [{size: 2MiB, place: array/one}, {size: 2MiB, bus: scsi, place: array/one}], guest: {ledgers: [{records: 64, batch: 1, every: 100ms}]}}
  x: {node: host, memory: 128KiB, disks: [{size: 2MiB, used: 1MiB}]}
timeline:
  - {at: 2s, shut-down: {machine: host, for: 1s}}
  - {at: 5s, add-disk: {vm: web, size: 2MiB, place: array/two}, as: m}
  - {at: 5000100us, power: {machine: web, do: power-on}}
  - {at: 9s, restart: web}
end: {at: 12s}
expect:
  - web.state == running and web.io.failed == 0 and web.ledger.missing == 0
