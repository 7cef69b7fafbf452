name: no passing fault of the network, and no hang, loses the VM
vary:
  fault:
    link: {link: node2/migration, down: true, for: 12s}
    reset: {connection: {from: node1, to: node2, port: 6600}, tcp-reset: true, for: 50ms}
    reset-fetch: {connection: {from: node2, to: node1, port: 6600}, tcp-reset: true, for: 50ms}
    source-hangs: {machine: node1, freeze: true, for: 12s}
    target-hangs: {machine: node2, freeze: true, for: 12s}
  points: [each move.step, each record of migration.handover, each record of vm.missing-pages]
policy: {rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
vms:
  web: {node: node1, memory: 4MiB, nics: [lan], guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move, outcome: any}
sweep: {fault: $fault, at: $points}
end: {at: 40s}
expect: [web.state == running, web.longest-pause < 20s]
