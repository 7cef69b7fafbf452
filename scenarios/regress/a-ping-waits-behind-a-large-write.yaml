# The ping timed out before the data ahead of it had crossed the slow link, and each new connection repeated that.
name: a ping waits behind a large write
vary:
  place: {volume: office/Volume1, nfs: filer/nfs}
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB, own: 256MiB}}}
file-servers:
  filer: {portals: [lan], disks: [1GiB], shares: {smb: {size: 256MiB, continuous: true}, nfs: {size: 256MiB, protocol: nfs}}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node2}}}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB, disks: [{size: 2MiB, place: $place}], guest: {io: [{size: 1MiB, writes: 100%, rate: 0.04/s}]}}
timeline:
  - {at: 5s, fault: {link: "*/lan", delay: 500ms, direction: to}}
  - {at: 20s, fault: {machine: node2, crash: true, for: 5s}}
  - {at: 4min, checkup: {new-order: false}, as: look}
end: {at: 5min}
expect: [db.state == running, office/Volume1.state == direct, look.duration < 1min]
