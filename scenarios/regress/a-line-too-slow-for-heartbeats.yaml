# One heartbeat crosses the line in time, but four in a row do not. The oracle bystander blamed the cluster,
# because no fault had touched the VM.
networks: {east: 1Gbit/s, west: 1Gbit/s}
lines:
  wan: {between: [east, west], rate: 1kbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [east]}
  node4..node5: {memory: 16MiB, nics: [west]}
clusters:
  metro: {nodes: node*}
vms:
  web: {cluster: metro, node: node4, memory: 128KiB}
end: {at: 1min}
expect: [web.node != node4]
