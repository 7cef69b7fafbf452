# For `orrery fuzz`: guests of Proxmox VE that need disks, CDs, devices and CPU types. One starts while its NAS is off.
name: starts that fail in Proxmox VE
hard-guests: true
ranges:
  protocol: [nfs, smb]
  restarts: [0, 1]
  relocations: [1, 0, 2]
  cpu: [intel/skylake, intel/westmere, amd/zen]
  type: [x86-64-v3, x86-64-v2-aes, host]
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 32MiB, nics: [lan], cpu: intel/skylake}
  pve3: {memory: 32MiB, nics: [lan], cpu: $cpu}
file-servers:
  nas: {portals: [lan], disks: [256MiB], shares: {vms: {size: 128MiB, protocol: $protocol}}}
clients:
  isos: {nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox, isolation: 5s, ha: {lock-timeout: 20s, round: 2s}}
vms:
  db:
    cluster: lab
    node: pve1
    memory: 128KiB
    running: false
    disks: [{size: 4MiB, place: nas/vms}]
    guest: {io: [{writes: 50%, rate: 1/s}]}
    ha: {max-restart: $restarts, max-relocate: $relocations}
  web: {cluster: lab, node: pve1, memory: 128KiB, cds: isos, guest: {cpu-type: $type}}
  gpu: {cluster: lab, node: pve2, memory: 128KiB, migration: none, devices-on: [pve2, pve3]}
  lone: {cluster: lab, node: pve2, memory: 128KiB, ha: ignored, starts-with-node: true, cds: nas/vms}
timeline:
  - {at: 2s, live-migrate: {vm: web, to: pve2}, outcome: succeeded}
  - {at: 3s, fault: {machine: nas, crash: true, for: 28s}}
  - {at: 5s, power: {machine: db, do: power-on}, outcome: any} # Its starts fail.
  - {at: 35s, power: {machine: db, do: power-on}, outcome: succeeded}
end: {at: 40s}
expect: [lab.quorum]
