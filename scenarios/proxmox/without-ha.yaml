# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node without HA resources is not reset, and its VM runs on. But it starts no VM without quorum.
name: a VM that is no HA resource
extends: worlds/lab.yaml
vms:
  test: {cluster: lab, node: pve2, memory: 4MiB, ha: ignored}
  cold: {cluster: lab, node: pve2, memory: 4MiB, ha: ignored, running: false}
  print: {cluster: lab, node: pve3, memory: 4MiB, ha: ignored, starts-with-node: true}
timeline:
  - {at: 10s, fault: {switch: lan, crash: true, for: 150s}}
  - {at: 100s, power: {machine: cold, do: power-on}, as: start}
end: {at: 200s}
expect:
  - test.restarts == 0 and test.state == running
  - start.outcome == refused
  - print.node == pve3 and print.state == running and print.away > 85s
  - db.node == pve3 and db.state == running and dns.node == pve1
