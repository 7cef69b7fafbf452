name: a lone host reboots at each step
vary:
  host: [node1, node2]
  points: [each move.step, each record of migration.handover, each record of vm.missing-pages]
policy: {rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
vms:
  web: {node: node1, memory: 4MiB, nics: [lan], guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move, outcome: any}
sweep: {fault: {machine: $host, crash: true, for: 2s}, at: $points}
end: {at: 40s}
expect: [web.state != paused, move.end < 30s]
accept: [still-down/web]
