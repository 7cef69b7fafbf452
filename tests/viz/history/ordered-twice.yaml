# The second order waits behind the first, whose downtime it must not take.
networks: {lan: 1Gbit/s}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan]}}
vms: {db: {node: hv1, memory: 4MiB}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: hv2}}
  - {at: 1001ms, live-migrate: {vm: db, to: hv2}}
