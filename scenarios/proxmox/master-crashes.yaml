# yaml-language-server: $schema=../../docs/orrery.schema.json
# The next master waits for the lock of the old one, and then for the fence delay.
name: recovery takes a minute more if the node was the HA master
extends: worlds/lab.yaml
timeline:
  - {at: 10s, fault: {machine: pve1, crash: true}}
end: {at: 200s}
expect:
  - dns.node == pve2
  - dns.away > 178s and dns.away < 183s
