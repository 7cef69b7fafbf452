# Each node counts its own restarts. The oracle `orders` added them up, and raised a false alarm.
name: a VM restarts in place before and after a move
vary:
  - {between: {at: 10s, live-migrate: {vm: db, to: node2}}}
  - {between: {at: 10s, drain: node1}}
  - {between: {at: 10s, shut-down: {machine: node1, vms: migrate, for: 5s}}}
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, node: node1, memory: 128KiB}}
timeline:
  - {at: 5s, power: {machine: db, do: crash}}
  - $between
  - {at: 2min, power: {machine: db, do: crash}}
end: {at: 3min}
expect: [db.state == running]
