# A cluster that moves, replicates and fails over a VM. It comes first, so most keys that no world has are tried here.
networks: {lan: {rate: 1Gbit/s, delay: 5us, mtu: 1500B}}
sans: {array: {portals: [lan], disks: [4GiB], luns: {vms: 512MiB}}}
nodes:
  node1..node3:
    cpu: intel/broadwell
    memory: 64MiB
    nics: [lan]
    reserve: {size: 1MiB, share: 1%}
    replica: {max-transfers: 1}
    tcp: {send-buffer: 4MiB, receive-buffer: 4MiB}
  far: {cpu: intel/broadwell, memory: 64MiB, nics: [lan], disks: [1GiB]}
clusters:
  office: {nodes: node*, heartbeat: {}, failover: {}, volumes: {One: {lun: array/vms, size: 256MiB}}}
vms:
  db:
    cluster: office
    node: node1
    memory: 2MiB
    nics: [lan]
    disks: [{size: 4MiB, used: 256KiB, place: office/One}]
    guest:
      writers: [{pages: 256KiB, spread: 1MiB, touch: 100/s, phases: [{daily: 1s, for: 1s, touch: 200/s}]}]
      io: [{rate: 5/s, writes: 50%, phases: [{daily: 1s, for: 1s, rate: 10/s}]}]
    replica: {to: far, every: 30s, first-copy: {by: backup, differs: 5%}}
thresholds: {}
timeline:
  - {at: 500ms, redirect: {volume: office/One, enable: true}}
  - {at: 1s, live-migrate: {vm: db, to: node2}}
  - {at: 2s, snapshot: db}
  - {at: 3s, delete-snapshot: db}
  - {at: 4s, extend-volume: {volume: office/One, size: 512MiB}}
  - {at: 5s, fault: {machine: node2, crash: true}}
end: {at: 35s}
