# For `orrery fuzz`: VMs of a failover cluster that need disks, CDs and devices. One starts while its node lacks the storage.
name: starts that wait for storage
hard-guests: true
ranges:
  place: [nas/vms, array/shared, office/One]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], disks: [256MiB], luns: {shared: {size: 32MiB, shared: true}, one: 64MiB}}
file-servers:
  nas: {portals: [storage], disks: [256MiB], shares: {vms: {size: 128MiB, protocol: smb}}}
clusters:
  office: {nodes: node*, networks: {storage: none}, volumes: {One: {lun: array/one}}}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, running: false, disks: [{size: 4MiB, place: $place}], guest: {io: [{writes: 50%, rate: 1/s}]}}
  web: {cluster: office, node: node2, memory: 128KiB, cds: [nas/vms, office/One]}
  gpu: {cluster: office, node: node2, memory: 128KiB, devices-on: [node2, node3]}
  lone: {node: node3, memory: 128KiB, starts-with-node: true, disks: [{size: 4MiB, place: nas/vms}], guest: {io: [{writes: 50%, rate: 1/s}]}}
timeline:
  - {at: 2s, live-migrate: {vm: web, to: node3}, outcome: succeeded}
  - {at: 3s, fault: {link: node1/storage, down: true, for: 25s}}
  - {at: 15s, power: {machine: db, do: power-on}, outcome: succeeded}
end: {at: 35s}
expect: [office.quorum]
