# The order arrives while the guest's boot waits for its replication job. It waited for the job too, outside any task, which broke an assertion.
name: a power-on meets the boot of a replicated guest
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
clusters:
  lab: {nodes: pve*, version: proxmox, isolation: 5s}
vms:
  web: {cluster: lab, node: pve3, memory: 1MiB, disks: [1MiB], ha: ignored, starts-with-node: true, replica: {to: pve2, every: 1min, first-copy: done}}
timeline:
  - {at: 10s, live-migrate: {vm: web, to: pve2}, outcome: succeeded}
  - {at: 23s, fault: {machine: pve2, reboot: true, for: 1ms}, as: reset}
  - {when: reset.end, delay: 40ms, power: {machine: web, do: power-on}, outcome: succeeded}
end: {at: 27s}
expect: [web.state == running, web.node == pve2, web.restarts == 1]
