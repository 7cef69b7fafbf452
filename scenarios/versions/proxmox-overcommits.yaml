# yaml-language-server: $schema=../../docs/orrery.schema.json
# With `version: proxmox` a guest goes to the node with the fewest resources, although that has no room.
name: Proxmox VE ignores memory when it places a guest
extends: ../proxmox/worlds/lab.yaml
vms:
  db: {memory: 128MiB, used-memory: 20MiB}
  big: {cluster: lab, node: pve2, memory: 200MiB, ha: ignored}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true}}
end: {at: 5min}
expect:
  - db.node == pve2 and db.state == running
