# yaml-language-server: $schema=../../docs/orrery.schema.json
# pve2 has the fewest resources, so it gets db. That is harmless only if big uses little.
name: a node that overcommits takes a guest whatever its memory
extends: worlds/lab.yaml
vary:
  - {used: 50MiB, overfilled: 'not pve2.overfilled'}
  - {used: 120MiB, overfilled: pve2.overfilled}
nodes:
  pve1..pve3: {reserve: 16MiB}
vms:
  db: {memory: 128MiB}
  big: {cluster: lab, node: pve2, memory: 300MiB, used-memory: $used, ha: ignored}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true}}
end: {at: 140s}
expect:
  - db.node == pve2 and db.state == running
  - $overfilled
