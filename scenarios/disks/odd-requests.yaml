name: a guest writes single sectors, overlapping ranges and bursts while it migrates and is replicated
vary: {format: [part, vhd, vhdx]}
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {vms: {size: 256MiB, shared: true}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
  dr: {memory: 64MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 4MiB, used: 2MiB, place: array/vms, as: $format}]
    guest:
      io:
        - {size: 512B, writes: 50%, rate: 20/s, span: 16KiB, flush-every: 7}
        - {size: 9728B, align: 512B, writes: 60%, fua: 20%, rate: 20/s, burst: 10, depth: 8, start: 2000KiB, span: 96KiB}
    replica: {to: dr, every: 30s, first-copy: done}
timeline:
  - {at: 2s, live-migrate: {vm: db, to: node2}, as: move}
  - {at: 5s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 10s}
expect: [move.outcome == succeeded, over.outcome == succeeded, db.io.failed == 0, db.io.done > 200]
