# The storage is away from 5 s to 205 s, and the VM is switched on meanwhile. A failover cluster starts it when the storage
# is back. Proxmox VE has given up by then, and needs the second order. A migration fails at its target in both.
name: a VM starts and arrives only with its storage
vary:
  - {version: 2019, disk: nas/smb, dies: nas, first: outage.end}
  - {version: 2019, disk: nas/nfs, dies: nas, first: outage.end}
  - {version: 2019, disk: array/shared, dies: array, first: outage.end}
  - {version: 2019, disk: lab/csv, dies: array, first: outage.end}
  - {version: proxmox, disk: nas/smb, dies: nas, first: again.start}
  - {version: proxmox, disk: nas/nfs, dies: nas, first: again.start}
  - {version: proxmox, disk: array/shared, dies: array, first: again.start}
  - {version: proxmox, disk: lab/csv, dies: array, first: again.start}
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan]}
sans:
  array: {portals: [lan], disks: [2GiB], luns: {shared: {size: 64MiB, shared: true}, one: 1GiB}}
file-servers:
  nas: {portals: [lan], disks: [1GiB], shares: {smb: {size: 256MiB, protocol: smb}, nfs: {size: 256MiB, protocol: nfs}}}
clients:
  isos: {nics: [lan]}
clusters:
  lab: {nodes: node*, version: $version, volumes: {csv: {lun: array/one, retry-after: 0s}}}
vms:
  db: {cluster: lab, node: node1, memory: 1MiB, running: false, disks: [{size: 4MiB, place: $disk}]}
  web: {cluster: lab, node: node2, memory: 1MiB, cds: isos}
timeline:
  - {at: 5s, fault: {machine: [$dies, isos], crash: true, for: 200s}, as: outage}
  - {at: 25s, power: {machine: db, do: power-on}}
  - {at: 25s, live-migrate: {vm: web, to: node3}, as: early, outcome: any}
  - {at: 260s, power: {machine: db, do: power-on}, as: again}
  - {at: 260s, live-migrate: {vm: web, to: node3}, outcome: succeeded}
  - {when: db.state == running, ping: {from: node1, to: node2, count: 1}, as: up}
end: {at: 270s}
expect:
  - up.start >= $first
  - db.state == running
  - early.outcome != succeeded
