name: the VM is lost with either host, or when the link stays down
vary:
  fault:
    source: {machine: node1, crash: true}
    source-returns: {machine: node1, crash: true, for: 1s}
    target: {machine: node2, crash: true}
    link: {link: node2/migration, down: true}
    link-returns: {link: node2/migration, down: true, for: 45s}
policy: {rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
vms:
  web: {node: node1, memory: 4MiB, nics: [lan], guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move}
  - {when: move.step == post-copy, delay: 50ms, fault: $fault}
end: {at: 60s}
expect: [move.outcome == failed, move.post-copy.missing-pages > 0, web.state != running]
