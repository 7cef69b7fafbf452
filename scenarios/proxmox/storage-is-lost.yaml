# yaml-language-server: $schema=../../docs/orrery.schema.json
# The HA manager does not look at storage, so db stays where it is.
name: all nodes lose the LUN of a VM for a while
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [4GiB], luns: {vms: 512MiB}}
nodes:
  pve1..pve3: {memory: 256MiB, nics: [lan, storage]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  db: {cluster: lab, node: pve3, memory: 4MiB, disks: [{size: 4MiB, place: array/vms}]}
timeline:
  - {at: 10s, fault: {switch: storage, crash: true, for: 3min}}
end: {at: 5min}
expect:
  - db.restarts == 0 and db.node == pve3 and db.state == running
