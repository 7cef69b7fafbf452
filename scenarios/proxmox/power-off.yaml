# yaml-language-server: $schema=../../docs/orrery.schema.json
# With `conditional`, a node that is switched off for good loses its VMs after the fence delay.
name: a power-off stops the VMs, and then recovers them
extends: worlds/lab.yaml
timeline:
  - {at: 10s, shut-down: pve3}
end: {at: 100s}
expect:
  - db.node == pve2 and db.moves == 0 and web.node == pve1
  - db.away > 68s and db.away < 75s
