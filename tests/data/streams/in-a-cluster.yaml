name: the same in a cluster, with compression
extends: loses-a-network.yaml
nodes:
  node1..node2: {migration: {compress: 4}}
clusters:
  prod: {nodes: [node1, node2]}
vms:
  web: {cluster: prod}
