# Registrations, preemptions and commits each had one deadline for all their round trips, and began anew when it passed.
name: storage returns at long round trips
vary:
  place: {volume: office/Volume1, lun: array/own, smb: filer/smb}
  lost: [array, node2]
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB, own: 256MiB}}}
file-servers:
  filer: {portals: [lan], disks: [1GiB], shares: {smb: {size: 256MiB, continuous: true}, nfs: {size: 256MiB, protocol: nfs}}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node2}}}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB, disks: [{size: 2MiB, place: $place}], guest: {io: [{writes: 50%, rate: 0.1/s}]}}
timeline:
  - {at: 5s, fault: {link: "*/lan", delay: 800ms, direction: to}}
  - {at: 20s, fault: {machine: $lost, crash: true, for: 5s}}
  - {at: 4min, checkup: {new-order: false}, as: look}
end: {at: 5min}
expect: [db.state == running, office/Volume1.state == direct, look.duration < 1min]
