# Orders that promise more than their own end.
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 128KiB}
  web: {cluster: office, node: node3, memory: 128KiB, failover: {start-after: db}}
  mail: {cluster: office, node: node3, memory: 128KiB}
timeline:
  - {at: 1s, drain: {node: node1, to: [node3]}, as: out}
  - {at: 2s, return: out}
  - {at: 3s, power: {machine: web, do: power-off}}
  - {at: 3s, power: {machine: db, do: power-off}}
  - {at: 5s, power: {machine: web, do: power-on}}
  - {at: 7s, power: {machine: db, do: power-on}}
  - {at: 10s, patch: {cluster: office, nodes: [node2], reboot: 1s}}
  - {at: 30s, patch: {cluster: office, reboot: 1s}}
  - {at: 90s, power: {machine: mail, do: power-off}}
  - {at: 90001ms, power: {machine: mail, do: power-on}}
  - {at: 100s, checkup: {new-order: false}}
