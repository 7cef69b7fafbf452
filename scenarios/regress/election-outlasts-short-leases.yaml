# The leader hangs, and leases of three heartbeats end before the election does. The checkup blamed the
# cluster for the VMs that its settings then turn off.
networks: {lan: {rate: 100Mbit/s, delay: 50ms}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*, heartbeat: {threshold: 3}, version: 2012-r2}}
vms: {web: {cluster: office, node: node3, memory: 128KiB}}
timeline:
  - {at: 10s, fault: {machine: node1, freeze: true}}
  - {at: 11s, checkup: {unharmed: true}}
expect: [web.restarts == 1]
