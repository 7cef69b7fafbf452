# For `orrery fuzz`: a NIC damages data behind its checksums, and only the digests of iSCSI notice.
name: digests protect a disk that moves again and again
hard-guests: true
ranges:
  direction: [from, to]
  burst: [4KiB, 64KiB]
networks: {san: {rate: 1Gbit/s, delay: 100us}}
sans:
  array:
    portals: [san]
    digests: true
    first-burst: $burst
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash}]
    luns: {one: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}, two: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}
nodes:
  node1: {memory: 16MiB, nics: [san], migration: {max-storage-moves: 1}}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, place: array/one}]
    guest: {io: [{writes: 60%, size: 8KiB, rate: 8/s, span: 64KiB, flush-every: 4}]}
timeline:
  - {at: 1s, fault: {link: node1/san, direction: $direction, frames: greater 1000, corrupt-repaired: 10%, for: 2s}}
  - {at: 4s, move-storage: {vm: db, to: array/two}, outcome: succeeded}
  - {at: 5s, move-storage: {vm: db, to: array/one}, outcome: succeeded}
end: {at: 7s}
expect: [db.state != paused]
