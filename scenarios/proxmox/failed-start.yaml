# After a power cut the nodes are back long before the NAS. Each HA resource tries to start twice on each of two nodes, and
# then stays in the state `error` until an order. A guest without HA tries once.
# Source: handle_service_exitcode, next_state_started and next_state_error of pve-ha-manager.
name: guests do not start without their storage
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan]}
file-servers:
  nas: {portals: [lan], disks: [1GiB], shares: {vms: {size: 256MiB, protocol: nfs}}}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  db: {cluster: lab, node: pve2, memory: 1MiB, disks: [{size: 4MiB, place: nas/vms}]}
  web: {cluster: lab, node: pve2, memory: 1MiB, cds: nas/vms}
  patient: {cluster: lab, node: pve2, memory: 1MiB, cds: nas/vms, ha: {max-restart: 10}}
  hasty: {cluster: lab, node: pve2, memory: 1MiB, cds: nas/vms, ha: {max-restart: 0, max-relocate: 0}}
  lone: {cluster: lab, node: pve2, memory: 1MiB, ha: ignored, starts-with-node: true, disks: [{size: 4MiB, place: nas/vms}]}
timeline:
  - {at: 10s, fault: {machine: [pve1, pve2, pve3], crash: true, for: 20s}}
  - {at: 10s, fault: {machine: nas, crash: true, for: 5min}}
  - {at: 6min, power: {machine: db, do: power-on}, outcome: succeeded}
end: {at: 370s}
expect:
  - db.state == running and db.away > 349s
  - web.group == failed and web.owner != pve2
  - hasty.group == failed and hasty.owner == pve2
  - patient.state == running and patient.node == pve2 and patient.away > 5min
  - lone.state != running
