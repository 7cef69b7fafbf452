# node2 has the most free memory, and was chosen although it had long lost its storage.
name: placement avoids a node without storage
vary:
  place: {lun: array/own, share: filer/smb}
  cause:
    drain: {at: 60s, drain: node1}
    move: {at: 60s, move-vm: db}
    crash: {at: 52s, fault: {machine: node1, crash: true}}
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], disks: [1GiB], luns: {own: 256MiB}}}
file-servers:
  filer: {portals: [san], disks: [1GiB], shares: {smb: {size: 256MiB, continuous: true}}}
nodes:
  node1: {memory: 16MiB, nics: [lan, san]}
  node2: {memory: 32MiB, nics: [lan, san]}
  node3: {memory: 16MiB, nics: [lan, san]}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 2MiB, place: $place}]}}
timeline:
  - {at: 5s, fault: {link: node2/san, down: true}}
  - $cause
end: {at: 66s}
expect: [db.node == node3, db.state == running]
