# yaml-language-server: $schema=../../../docs/orrery.schema.json
# The cluster that the scenarios of the folder above extend. pve1 is the HA master.
name: three nodes of Proxmox VE
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 256MiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  dns: {cluster: lab, node: pve1, memory: 4MiB}
  db: {cluster: lab, node: pve3, memory: 4MiB}
  web: {cluster: lab, node: pve3, memory: 4MiB}
end: {at: 5s}
expect:
  - lab.quorum
