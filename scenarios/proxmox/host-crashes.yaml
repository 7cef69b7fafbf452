# yaml-language-server: $schema=../../docs/orrery.schema.json
# The VMs of a dead node start when its lock has expired, each on the node with the fewest active
# resources. One that is stopped gets a new node too, and one that is disabled does not.
name: Proxmox VE recovers the VMs of a crashed node
extends: worlds/lab.yaml
vms:
  idle1..idle2: {cluster: lab, node: pve2, memory: 4MiB, ha: stopped}
  spare: {cluster: lab, node: pve3, memory: 4MiB, ha: {state: stopped, sid: zz}}
  retired: {cluster: lab, node: pve3, memory: 4MiB, ha: disabled}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true}}
end: {at: 140s}
expect:
  - db.node == pve2 and web.node == pve1
  - db.away > 118s and db.away < 123s
  - spare.owner == pve2 and retired.owner == pve3
