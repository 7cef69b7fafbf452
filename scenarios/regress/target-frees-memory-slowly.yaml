# The target was silent while it freed memory, and the source gave up after its `silence-timeout`.
name: the target takes a buffer back from a slow balloon
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 128MiB, nics: [lan]}}
policy: {like: hyper-v}
vms:
  db:
    node: node1
    memory: 8MiB
    dynamic-memory: {minimum: 2MiB, maximum: 128MiB, buffer: 1000%}
    guest: {demand: 16MiB, balloon: {after: 1s, rate: 4MiB/s}}
  web: {node: node2, memory: 40MiB}
timeline:
  - {at: 20s, live-migrate: {vm: web, to: node1}, outcome: succeeded}
end: {at: 90s}
