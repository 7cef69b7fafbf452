# A Proxmox VE cluster, for the keys that no other cluster accepts.
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    ha: {rules: [{resources: db, nodes: {pve2: 1}}, {resources: [app, web], affinity: negative}]}
vms:
  db: {cluster: lab, node: pve3, memory: 1MiB, ha: {sid: "vm:100"}}
  app: {cluster: lab, memory: 1MiB}
  web: {cluster: lab, memory: 1MiB}
timeline:
  - {at: 15s, shut-down: {machine: pve2, for: 5s}}
end: {at: 35s}
