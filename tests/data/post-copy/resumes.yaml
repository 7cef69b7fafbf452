name: a broken link stalls the guest, and its client sees that
policy: {rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
clients:
  alice: {nics: [lan]}
vms:
  web: {node: node1, memory: 4MiB, nics: [lan], guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move}
  - {at: 0s, ping: {from: alice, to: web, every: 100ms}, as: ping}
  - {when: move.step == post-copy, delay: 50ms, fault: {link: node2/migration, down: true, for: 10s}}
end: {at: 60s}
expect:
  - move.outcome == succeeded and web.node == node2
  - move.post-copy.interruptions == 1 and move.post-copy.missing-pages == 0
  - move.downtime > 9.9s and move.downtime == move.post-copy.longest-wait
  - ping.longest-gap == move.downtime +- 3%
  - web.downtime == move.downtime +- 3%
