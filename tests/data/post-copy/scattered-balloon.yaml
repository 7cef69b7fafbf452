name: a guest with holes in its memory keeps its pages, and only those are sent
vary: {after: [0s, 1us]}
policy: {post-copy-after: $after}
networks: {lan: 100Mbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan], tcp: {send-buffer: 128KiB}}}
vms:
  web:
    node: node1
    memory: 8MiB
    dynamic-memory: {minimum: 3MiB}
    guest:
      demand: {size: 1MiB, phases: [{at: 5s, for: 1min, size: 5MiB}]}
      balloon: {scattered: true, after: 1s}
      writers: [{pages: 8MiB, touch: 100/s}]
timeline:
  - {at: 4s, live-migrate: {vm: web, to: node2}, as: small, outcome: succeeded}
  - {at: 9s, live-migrate: {vm: web, to: node1}, as: large, outcome: succeeded}
expect: [small.bytes-sent == 3MiB +- 10%, large.bytes-sent == 6MiB +- 10%, large.zero-pages == 0]
