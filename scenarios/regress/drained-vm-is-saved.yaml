# Only hosts that a migration of the timeline named had room for a saved state.
networks: {lan: 1Gbit/s}
nodes: {n1..n2: {memory: 4GiB, nics: [lan], disks: [100GiB], version: 2022}}
vms:
  db: {node: n1, memory: 64MiB, disks: [1GiB]}
timeline:
  - {at: 5s, drain: {node: n1, storage: local}, as: move}
  - {at: 30s, shut-down: {machine: n2, for: 10s}, as: reboot}
end: {at: 2min}
expect: [db.state == running, db.node == n2, db.restarts == 0]
