# Only node1 was told to use the storage network for its cluster, and the checkup demanded heartbeats from node2 on it.
name: one node binds a network that has no role in its cluster
networks: {lan: 1Gbit/s, iscsi: 1Gbit/s}
sans: {array: {portals: [iscsi], disks: [1GiB], luns: {quorum: 16MiB}}}
nodes: {node1..node2: {memory: 16MiB, nics: [lan, iscsi]}}
clusters: {office: {nodes: node*, witness: array/quorum}}
timeline:
  - {at: 1s, bind: {link: node1/iscsi, use: cluster}}
  - {at: 10s, checkup: {}, as: look}
end: {when: look.end, at-most: 30min}
