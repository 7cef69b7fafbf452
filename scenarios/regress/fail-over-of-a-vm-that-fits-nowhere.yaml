# Both nodes are paused while db gives up its LUN, so it gets no owner. The order waited ten minutes for its start.
name: fail over of a VM that fits nowhere
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {one: {size: 64MiB, unmount-time: 2s}}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 1MiB, place: array/one}]}
timeline:
- {at: 1s, fail-over: {vm: db, to: node2}, as: move}
- {at: 2s, pause-node: node1}
- {at: 2s, pause-node: node2}
end: {at: 30s}
expect: [move.outcome == failed, db.state == powered-down]
