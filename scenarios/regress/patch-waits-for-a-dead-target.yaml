# A guest without HA is handed over as between standalone hosts, so it stays paused while its target is silent. The patch waited with it for ever.
name: the target of a bulk migration dies in the hand-over
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 32MiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox, bulk-migrate: true}
vms:
  test: {cluster: lab, node: pve3, memory: 1MiB, ha: ignored}
timeline:
  - {at: 5s, patch: {cluster: lab, nodes: [pve3], reboot: 5s}, outcome: failed, as: night}
  - {call: {machine: pve1, name: rt_vm_resume, in: vms_run}, fault: {machine: pve1, crash: true}}
end: {at: 5min}
expect:
  - night.duration < 2min
  - reaches: an order goes on without the outcome of a hand-over
accept: [still-down/test]
