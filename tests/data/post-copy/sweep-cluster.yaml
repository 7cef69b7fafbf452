name: a cluster runs the VM again, whichever host it loses at whichever step
vary:
  fault:
    source: {machine: node1, crash: true}
    target: {machine: node2, crash: true}
    source-cut-off: {link: node1/*, down: true, for: 20s}
    target-cut-off: {link: node2/*, down: true, for: 20s}
    link: {link: node2/migration, down: true}
  points: [each move.step, each record of migration.handover, each record of vm.missing-pages]
policy: {rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
clusters:
  office: {nodes: node*, version: none}
vms:
  web: {cluster: office, node: node1, memory: 4MiB, nics: [lan], failover: {boot-time: 0s}, guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 8s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move, outcome: any}
sweep: {fault: $fault, at: $points}
end: {at: 60s}
expect: [web.state == running, web.away < 40s]
