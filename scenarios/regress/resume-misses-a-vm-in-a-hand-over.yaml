# The order to resume finds the VM on no node, and says so. The VM then arrives as it left: paused by its
# administrator. The oracle `bystander` must not demand that it resumes.
name: a paused VM is resumed while its source reboots in a hand-over
networks: {storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks: [{size: 1GiB, model: sas-7200, latency: 20ms, lazy-cache: true}]
    shares: {smb: {size: 256MiB, continuous: false}}
nodes:
  node1..node2: {memory: 256MiB, nics: [storage]}
clusters:
  office: {nodes: node*, witness: filer/smb, share-pause-limit: 30min, without-quorum: reset}
vms:
  db1: {cluster: office, memory: 1MiB, stop-action: save, backup-service: false}
policy: {limit-per-gib: 30s}
thresholds: {log-entries: 2}
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: node1, time-limit: 1s}, as: fuzz1}
- {when: fuzz1.end, return: {drain: fuzz1, time-limit: 5ms}, as: fuzz1-undo, outcome: failed}
- {at: 1010ms, power: {machine: db1, do: pause}, as: fuzz2}
- {when: fuzz2.end, live-migrate: {vm: db1, to: node2, policy: proxmox, when-busy: queue}, as: fuzz2-undo}
- {when: fuzz2-undo.end, power: {machine: db1, do: resume}, as: fuzz2-undo-undo, outcome: failed}
- {at: 1112072us, fault: {machine: node1, reboot: true, for: 1ms}, as: fuzz3}
end: {at: 200s}
expect: [db1.state == paused, db1.node == node2]
