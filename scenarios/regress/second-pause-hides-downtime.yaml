# A pause of 100 ms while a failed migration cleaned up replaced its downtime of 5 s.
name: the downtime of a migration is its first pause
networks: {lan: 1Gbit/s, migration: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, migration]}
vms:
  web: {node: node1, memory: 64MiB, nics: [lan], guest: {writers: [{pages: 8MiB, touch: 5000/s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move}
  - {when: move.step == stop-copy, fault: {link: node2/migration, down: true}, as: outage}
  - {at: 6.8s, power: {machine: web, do: pause}}
  - {at: 6.9s, power: {machine: web, do: resume}}
end: {when: move.end, then: 5s, at-most: 3min}
expect: [move.outcome == failed, move.downtime > 4s, move.end > 6.9s]
