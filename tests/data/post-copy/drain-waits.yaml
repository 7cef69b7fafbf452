name: a drain waits until no VM needs pages from its node
window-start: "22:00"
policy: {post-copy-after: 1ms}
networks: {lan: 100Mbit/s}
nodes: {node1..node2: {memory: 256MiB, nics: [lan], tcp: {send-buffer: 128KiB}}}
vms: {web: {node: node1, memory: 16MiB}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {when: move.step == post-copy, drain: node1, as: empty}
  - {when: empty.end, shut-down: {machine: node1}}
expect: [empty.outcome == succeeded, move.outcome == succeeded, move.post-copy.missing-pages == 0]
