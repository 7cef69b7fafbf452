# The target's check of its storage must not take a dead path for the loss of all.
vary:
  place: [a/l, f/smb, f/nfs]
  cut: [node2/s1, node2/s2]
  t: [5s, 11s]
networks: {lan: 10Mbit/s, s1: 1Gbit/s, s2: 1Gbit/s}
sans: {a: {portals: [s1, s2], disks: [1GiB], luns: {l: 64MiB}}}
file-servers: {f: {portals: [s1, s2], disks: [1GiB], shares: {smb: {size: 256MiB}, nfs: {size: 256MiB, protocol: nfs}}}}
nodes: {node1..node3: {memory: 32MiB, nics: [lan, s1, s2]}}
clusters: {office: {nodes: node*, migration-networks: [lan]}}
vms:
  db: {cluster: office, node: node1, memory: 4MiB, disks: [{size: 1MiB, place: $place}], guest: {io: [{rate: 1/s, writes: 50%}]}}
timeline:
  - {at: $t, fault: {link: $cut, down: true}}
  - {at: 10s, live-migrate: {vm: db, to: node2}}
end: {at: 90s}
expect: [db.node == node2]
