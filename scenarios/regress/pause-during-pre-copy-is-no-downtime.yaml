# An administrator's pause is not the downtime of a migration that is under way, or of one that is yet to come.
name: pause during pre-copy is no downtime
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
vms:
  db: {node: node1, memory: 8MiB}
timeline:
- {at: 1s, live-migrate: {vm: db, to: node2}}
- {at: 1100ms, power: {machine: db, do: pause}}
- {at: 1600ms, power: {machine: db, do: resume}}
end: {at: 10s}
expect:
- db.downtime < 100ms
