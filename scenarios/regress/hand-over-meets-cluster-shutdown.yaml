# The target owns the VM, and loses its membership before it runs it. The source gets the VM back
# although it shuts down, so that the migration and the shutdown end.
name: a hand-over is open when its cluster shuts down
networks: {lan: 1Gbit/s}
nodes:
  n1..n3: {memory: 16MiB, nics: [lan]}
clusters:
  c: {nodes: n*, version: 2012, isolation: 0s, heartbeat: {threshold: 3}}
vms:
  erp: {cluster: c, node: n1, memory: 256KiB}
  side: {cluster: c, node: n2, memory: 128KiB}
timeline:
- {at: 9s, live-migrate: {vm: erp, to: n3}}
- {when: live-migrate1.step == pre-copy, power: {machine: n2, do: power-off}, as: switch-off}
- {when: switch-off.end, power: {machine: n2, do: power-on}, as: on-again}
- {at: 14s, fault: {machine: n1, service-crash: true, for: 5.4s}}
- {at: 16s, shut-down: {machine: c, for: 1s}}
end: {at: 100s}
