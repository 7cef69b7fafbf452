# The source takes a migration for completed once the target has claimed the VM. If the VM never ran there, its downtime was 0 ns.
name: the target of a patch's migration dies just before it resumes the VM
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 32MiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  test: {cluster: lab, node: pve3, memory: 1MiB}
timeline:
  - {at: 5s, patch: {cluster: lab, nodes: [pve3], reboot: 5s}, outcome: any, as: night}
  - {call: {machine: pve1, name: rt_vm_resume, in: vms_run}, fault: {machine: pve1, crash: true, for: 20s}}
end: {at: 2min}
expect:
  - night.longest-pause > 20s
