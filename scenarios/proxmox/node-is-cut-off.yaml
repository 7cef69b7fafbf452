# yaml-language-server: $schema=../../docs/orrery.schema.json
# A cut of 40 s does no harm. After 60 s the node resets, and its VMs start elsewhere after 120 s,
# even if the node is back by then.
name: the two timers of Proxmox VE
extends: worlds/lab.yaml
timeline:
  - {at: 10s, fault: {link: pve3/lan, down: true, for: 40s}, as: short}
  - {at: 100s, fault: {link: pve3/lan, down: true, for: 90s}, as: long}
end: {at: 230s}
expect:
  - {within: 123s, after: long.start, holds: db.restarts == 1}
  - db.restarts == 1 and db.node == pve2 and web.node == pve1
  - db.away > 59s
