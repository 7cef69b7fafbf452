name: a migration that the cluster begins by itself fetches its pages
policy: {rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 128KiB}}
clusters:
  office: {nodes: node*, migration-networks: [migration]}
vms:
  web: {cluster: office, node: node1, memory: 4MiB, nics: [lan], guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}
timeline:
  - {at: 8s, shut-down: {machine: node1, vms: migrate}}
end: {at: 60s}
expect: [web.node != node1, web.away < 100ms, web.stolen-time > 10ms]
