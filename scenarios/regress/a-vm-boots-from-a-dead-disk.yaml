name: a node does not start a VM whose local disk is dead
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 64MiB, nics: [lan], disks: [1GiB, 1GiB]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  db: {cluster: lab, ha: ignored, node: pve1, memory: 1MiB, running: false, disks: [{size: 4MiB, place: pve1/disk2}]}
  web: {cluster: lab, ha: ignored, node: pve1, memory: 1MiB, running: false, disks: [{size: 4MiB, place: pve1/disk1}]}
timeline:
  - {at: 2s, fault: {disk: pve1/disk2, dead: true}}
  - {at: 3s, power: {machine: db, do: power-on}, outcome: failed}
  - {at: 3s, power: {machine: web, do: power-on}, outcome: succeeded}
end: {at: 5s}
expect: [db.state != running, web.state == running]
