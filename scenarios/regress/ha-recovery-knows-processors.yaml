# The HA manager knows nothing of processors, and QEMU does not start without the features of its CPU type.
name: a start fails on a node that lacks the CPU type
networks: {lan: 1Gbit/s}
nodes:
  pve1: {memory: 64MiB, nics: [lan], cpu: intel/westmere}
  pve2: {memory: 64MiB, nics: [lan], cpu: intel/haswell}
  pve3: {memory: 64MiB, nics: [lan], cpu: intel/skylake}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  db: {cluster: lab, node: pve3, memory: 1MiB, guest: {cpu-type: x86-64-v3}}
  web: {cluster: lab, node: pve3, memory: 1MiB, guest: {cpu-type: x86-64-v4}}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true, for: 4min}}
end: {at: 5min}
expect:
  - db.state == running and db.node == pve2 and db.away > 139s
  - web.group == failed and web.restarts == 0
