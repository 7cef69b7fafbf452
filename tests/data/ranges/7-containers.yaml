# An isolated container, on the kernel that stands in for Linux.
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 1GiB, nics: [lan]}}
images: {plain: {folder: root}}
vms:
  db:
    node: node1
    memory: 96MiB
    nics: [lan]
    guest:
      image: plain
      services: {store: {image: plain, command: [serves], mounts: [{from: /data/shared, to: /shared, read-only: false, seed: false}]}}
end: {at: 1s}
