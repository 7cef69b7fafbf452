# The storage dies just before the start, so that the node still has its session, or during the boot.
name: a boot ends only when the first disk answers
vary:
  version: [2019, proxmox]
  disk: [nas/smb, nas/nfs, array/shared, array/owned, lab/csv]
  dies: [9.5s, 12s]
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan]}
sans:
  array: {portals: [lan], disks: [2GiB], luns: {shared: {size: 64MiB, shared: true}, owned: 64MiB, one: 1GiB}}
file-servers:
  nas: {portals: [lan], disks: [1GiB], shares: {smb: {size: 256MiB, protocol: smb}, nfs: {size: 256MiB, protocol: nfs}}}
clusters:
  lab: {nodes: node*, version: $version, volumes: {csv: {lun: array/one, retry-after: 0s}}}
vms:
  db: {cluster: lab, node: node1, memory: 1MiB, running: false, disks: [{size: 4MiB, as: vhd, place: $disk}], failover: {boot-time: 5s}}
timeline:
  - {at: $dies, fault: {machine: [nas, array], crash: true, for: 200s}, as: outage}
  - {at: 10s, power: {machine: db, do: power-on}, outcome: any}
  - {at: 260s, power: {machine: db, do: power-on}, outcome: any}
  - {when: db.state == running, ping: {from: node1, to: node2, count: 1}, as: up}
end: {at: 280s}
expect:
  - up.start >= outage.end
  - db.state == running
