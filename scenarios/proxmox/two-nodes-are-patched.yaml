# Two nodes without a QDevice lose their quorum in each reboot. Guests without HA run on meanwhile.
name: two nodes are patched without quorum
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 64MiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox, bulk-migrate: true}
vms:
  web1..web2: {cluster: lab, node: pve1..pve2, memory: 1MiB, ha: ignored}
timeline:
  - {at: 5s, patch: {cluster: lab, reboot: 2min, keep-quorum: false}, as: night}
end: {when: night.end, at-most: 10min}
accept: [quorum-loss]
expect:
  - night.outcome == succeeded
  - each(web*.restarts == 0) and each(web*.state == running)
