name: the emptiest node has lost its storage when another crashes
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], disks: [1GiB], luns: {own: 256MiB}}}
nodes:
  node1: {memory: 16MiB, nics: [lan, san]}
  node2: {memory: 32MiB, nics: [lan, san]}
  node3: {memory: 16MiB, nics: [lan, san]}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/own}]}}
timeline:
  - {at: 5s, fault: {link: node2/san, down: true}}
  - {at: 52s, fault: {machine: node1, crash: true}}
end: {at: 100s}
expect: [db.node == node3, db.state == running, db.away < 20s]
