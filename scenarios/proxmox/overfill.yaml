# yaml-language-server: $schema=../../docs/orrery.schema.json
# Proxmox VE would start db on pve2, which has the fewest resources but no room. With `overcommit: false`
# it goes elsewhere.
name: the report says which node Proxmox VE would have overfilled
extends: worlds/lab.yaml
nodes:
  pve1..pve3: {overcommit: false}
vms:
  db: {memory: 128MiB}
  big: {cluster: lab, node: pve2, memory: 200MiB, ha: ignored}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true}}
end: {at: 140s}
expect:
  - db.node == pve1 and db.state == running
