# The CD of one VM does not answer. The other VM ends in `error` on pve1, although pve2 has its device.
name: a checkup knows what a start needs
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan]}
clients:
  isos: {nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  gpu: {cluster: lab, node: pve3, memory: 128KiB, devices-on: [pve2, pve3], ha: {max-relocate: 0}}
  lone: {cluster: lab, node: pve1, memory: 128KiB, ha: ignored, starts-with-node: true, cds: isos}
timeline:
  - {at: 2s, fault: {link: isos/lan, loss: 100%, direction: to}}
  - {at: 3s, fault: {machine: pve1, crash: true, for: 1s}}
  - {at: 20s, fault: {machine: pve3, crash: true}}
  - {at: 5min, checkup: {}, as: look}
end: {when: look.end, at-most: 1h}
expect: [gpu.group == failed, lone.state != running]
