name: a node keeps its new transport through a reboot
networks:
  lan: {rate: 1Gbit/s, team: 2}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan]}
vms:
  web: {node: node1, memory: 64MiB}
timeline:
  - {at: 0s, set-migration: {node: node2, transport: smb}}
  - {at: 1s, fault: {machine: node2, crash: true, for: 1s}}
  - {at: 5s, live-migrate: {vm: web, to: node2}, as: move}
  - {at: 7s, set-migration: {node: node1, transport: smb, compress: 0}}
  - {at: 8s, live-migrate: {vm: web, to: node1}, as: back}
expect: [move.goodput < 1Gbit/s, back.goodput > 1.8Gbit/s]
