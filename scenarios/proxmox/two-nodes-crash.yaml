# yaml-language-server: $schema=../../docs/orrery.schema.json
# Nodes that fail together are recovered in one round, in the order of the resource IDs.
name: two of five nodes crash
extends: worlds/lab.yaml
nodes:
  pve4..pve5: {memory: 256MiB, nics: [lan]}
vms:
  first: {cluster: lab, node: pve5, memory: 4MiB, ha: {sid: "vm:100"}}
  another: {cluster: lab, node: pve4, memory: 4MiB, ha: {sid: "vm:101"}}
timeline:
  - {at: 10s, fault: {machine: pve4, crash: true}}
  - {at: 12s, fault: {machine: pve5, crash: true}}
end: {at: 140s}
expect:
  - first.node == pve2 and another.node == pve1
