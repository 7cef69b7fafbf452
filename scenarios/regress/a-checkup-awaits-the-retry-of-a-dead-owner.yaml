# The VM is in `error` on pve1 when that node dies. So nobody retries, and the checkup has to order the start.
name: a checkup starts an HA resource in error whose owner is dead
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  gpu: {cluster: lab, node: pve3, memory: 128KiB, devices-on: [pve2, pve3], ha: {max-relocate: 0}, failover: {retry-after: 10s}}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true, for: 130s}}
  - {when: gpu.group == failed, delay: 1s, fault: {machine: pve1, crash: true}}
  - {at: 3min, checkup: {}, as: look}
end: {when: look.end, at-most: 1h}
expect: [gpu.state == running]
