# yaml-language-server: $schema=../../../docs/orrery.schema.json
# A silent node leaves the active membership after the heartbeats, and is isolated with its VMs.
# Source: https://blogs.msdn.microsoft.com/clustering/2015/06/03/virtual-machine-compute-resiliency-in-windows-server-2016/
name: a node is cut off
extends: ../worlds/office.yaml
clusters:
  office: {version: 2016}
timeline:
  - {at: 5s, fault: {between: node2, and: [node1, node3], partition: true}}
end: {at: 20s}
expect:
  - node2.isolated-at > 14s and node2.isolated-at < 17s and db.owner == node2
accept: [early-end/db, early-end]
