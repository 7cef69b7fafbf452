name: four nodes, and a LUN with one owner
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {own: {size: 256MiB}}}
nodes:
  node1..node4: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
