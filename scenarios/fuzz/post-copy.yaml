# For `orrery fuzz`: lone hosts whose migrations switch to post-copy, with dynamic memory and a disk that moves.
name: post-copy between lone hosts
hard-guests: true
ranges:
  after: [1ms, 600ms]
  sender: {plain: {}, streams: {streams: 2}, packed: {compress: 2}}
networks: {lan: 1Gbit/s, migration: 50Mbit/s}
policy: {threshold: 1ms, post-copy-after: $after, recovery-limit: 30s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, migration], disks: [1GiB], migration: $sender, tcp: {send-buffer: 128KiB}}
vms:
  web:
    node: node1
    memory: 4MiB
    nics: [lan]
    dynamic-memory: {minimum: 1MiB, maximum: 16MiB, buffer: 200%}
    guest:
      demand: {size: 2MiB, phases: [{every: 4s, for: 2s, size: 3MiB}]}
      balloon: {after: 1s, rate: 4MiB/s}
      writers: [{pages: 8MiB, touch: 300/s}]
  db:
    node: node3
    memory: 6MiB
    disks: [4MiB]
    guest:
      writers: [{pages: 4MiB, touch: 300/s}]
      io: [{writes: 50%, rate: 5/s, span: 64KiB, flush-every: 4}]
timeline:
  - {at: 2s, live-migrate: {vm: web, to: node2}, as: move, outcome: succeeded}
  - {at: 4s, live-migrate: {vm: db, to: node1, storage: local}, as: with-disk, outcome: succeeded}
  - {at: 7s, live-migrate: {vm: web, to: node3}, as: onward, outcome: succeeded}
end: {at: 12s}
expect: [web.state != paused, db.state != paused]
