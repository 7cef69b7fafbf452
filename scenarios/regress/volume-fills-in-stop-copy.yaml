# The oracle recovery expected a VM to run that a full volume had paused.
name: a volume is full when a migration asks for the VM's disks
networks: {lan-a: {rate: 1Gbit/s}, lan-b: {rate: 1Gbit/s}, lan-c: 1Gbit/s}
lines: {ab: {between: [lan-a, lan-b], rate: 100Mbit/s}, bc: {between: [lan-b, lan-c], rate: 10Mbit/s}}
sans:
  array: {portals: [lan-a], disks: [{size: 20GiB}], luns: {vms: 4GiB}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan-a]}
  node3..node4: {memory: 256MiB, nics: [lan-b]}
  spare: {memory: 256MiB, nics: [lan-c], disks: [{size: 10GiB}]}
clusters:
  metro: {nodes: node*, heartbeat: {cross-subnet-threshold: 8}, volumes: {Volume1: {lun: array/vms, size: 13MiB}}}
vms:
  db: {cluster: metro, memory: 2MiB, disks: [{size: 16MiB, place: metro/Volume1, used: 68KiB, as: vhd}], guest: {ledgers: [{records: 64, every: 1s}], io: [{start: 272KiB, size: 68KiB, writes: 70%, rate: 20/min}]}, replica: {to: spare, every: 30s}}
  web: {node: node3, memory: 4MiB}
seed: 550747
timeline:
  - {at: 10s, live-migrate: {vm: web, to: node1}}
  - {at: 20s, live-migrate: {vm: db, to: node4}, outcome: failed}
  - {at: 4350311us, fault: {machine: node1, service-crash: true, for: 58582ms}}
  - {when: live-migrate2.step == stop-copy, fault: {machine: node1, reboot: true, for: 1ms}}
end: {at: 243s}
accept: [still-down/db]
