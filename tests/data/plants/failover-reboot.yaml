name: the owner of a VM reboots at once
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {all: {nodes: node*}}
vms: {web: {cluster: all, node: node2, memory: 1MiB}}
timeline:
  # A fault that only strikes once must not stop the oracle from judging.
  - {at: 5s, fault: {connection: {from: node1, to: node3, port: 6600}, tcp-reset: true}}
  # Nor must one that lasts, and holds no host up.
  - {at: 5s, fault: {machine: node3, clock-drift: 1ppm}}
  - {at: 10s, power: {machine: node2, do: reboot}}
end: {at: 90s}
