name: an order switches to post-copy, and does no harm if it comes late
vary:
  - {at: 1s, pages: move.post-copy.pages > 900}
  - {at: 1.4s, pages: move.post-copy.pages > 100}
  - {at: 9s, pages: move.rounds == 10}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
vms:
  web: {node: node1, memory: 4MiB, nics: [lan], guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move}
  - {at: $at, post-copy: move}
expect: [move.outcome == succeeded, $pages]
