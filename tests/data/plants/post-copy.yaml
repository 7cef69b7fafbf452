# The guest is idle, so only the background copy can bring its pages.
name: a post-copy loses its connection
policy: {post-copy-after: 1ms, recovery-limit: 0s}
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan], tcp: {send-buffer: 128KiB}}
vms:
  web: {node: node1, memory: 4MiB}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {when: move.step == post-copy, delay: 50ms, fault: {link: node2/lan, down: true, for: 10s}}
end: {at: 2min}
