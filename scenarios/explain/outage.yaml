# The migration network fails during pre-copy, for longer than the migration waits. This run fails.
networks: {lan: 1Gbit/s, migration: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, migration]}
vms:
  web: {node: node1, memory: 16MiB, nics: [lan]}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move}
  - {at: 1.1s, fault: {link: node2/migration, down: true, for: 70s}}
end: {at: 90s}
expect:
  - move.outcome == succeeded
