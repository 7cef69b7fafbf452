name: a migration with a time limit waits behind a long one
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 256MiB, nics: [lan]}}
vms:
  big: {node: node1, memory: 16MiB, guest: {content: {zero: 0%}}}
  small: {node: node1, memory: 1MiB}
timeline:
  - {at: 1s, live-migrate: {vm: big, to: node2, policy: {bandwidth: 1Mbit/s}}, as: first}
  - {at: 2s, live-migrate: {vm: small, to: node2, time-limit: 3s}, as: second}
end: {at: 3min}
expect:
  - second.end < 10s
