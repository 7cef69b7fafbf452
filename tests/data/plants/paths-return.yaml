name: a second network to an array, a file server and the other nodes comes back
networks: {one: 1Gbit/s, two: 1Gbit/s}
sans: {array: {portals: [one, two], disks: [1GiB], luns: {vms: 64MiB}}}
file-servers: {filer: {portals: [one, two], disks: [1GiB], shares: {vms: 64MiB}}}
nodes: {node1..node3: {memory: 16MiB, nics: [one, two]}}
clusters: {office: {nodes: node*}}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/vms}], guest: {io: [{rate: 1/s}]}}
  web: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 2MiB, place: filer/vms}], guest: {io: [{rate: 1/s}]}}
timeline:
  - {at: 20s, fault: {link: node1/two, down: true, for: 40s}}
  - {at: 61s, checkup: {new-order: false}, as: look}
end: {when: look.end, at-most: 20min}
