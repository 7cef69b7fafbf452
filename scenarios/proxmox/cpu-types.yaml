# A guest's CPU type decides where it can go. The type `host` ties it to the generation on which it booted.
# Source: "CPU Type" and "QEMU CPU Types" in the manual of Proxmox VE.
name: a guest moves to the nodes that have its CPU type
vary:
  - {type: x86-64-v2-aes, other: intel/westmere, moves: 1, restarts: 1}
  - {type: x86-64-v3, other: amd/zen, moves: 1, restarts: 1}
  - {type: x86-64-v3, other: intel/westmere, moves: 0, restarts: 0}
  - {type: x86-64-v4, other: amd/zen3, moves: 0, restarts: 0}
  - {type: intel/skylake, other: intel/skylake, moves: 1, restarts: 1}
  - {type: intel/skylake, other: amd/zen5, moves: 0, restarts: 0}
  - {type: host, other: intel/skylake, moves: 0, restarts: 1}
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 1GiB, nics: [lan], cpu: intel/sapphirerapids}
  pve3..pve5: {memory: 1GiB, nics: [lan], cpu: $other}
clusters:
  lab: {nodes: pve*, version: proxmox, bulk-migrate: true}
vms:
  db: {cluster: lab, node: pve2, memory: 4MiB, guest: {cpu-type: $type}}
  lone: {cluster: lab, node: pve2, memory: 4MiB, ha: ignored, guest: {cpu-type: $type}}
  web: {cluster: lab, node: pve1, memory: 4MiB, guest: {cpu-type: $type}}
timeline:
  - {at: 5s, fault: {machine: pve1, crash: true}}
  - {at: 20s, drain: pve2, outcome: any}
end: {at: 4min}
expect:
  - db.moves == $moves
  - lone.moves == $moves
  - web.restarts == $restarts
accept: [still-down/web, failed-order/drain1]
