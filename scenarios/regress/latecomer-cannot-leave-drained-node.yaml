# A VM arrives during a drain, and its move away fails. The drain must not call the node empty.
name: a VM that came during a drain cannot be moved on
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {own: {size: 64MiB, mount-time: 100ms, unmount-time: 100ms}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, isolation: 0s}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 1MiB, place: array/own}]}
timeline:
- {at: 2s, quick-migrate: {vm: db, to: node2}}
- {when: quick-migrate1.step == disks, drain: {node: node2, to: [node3]}, as: out}
- {when: quick-migrate1.step == disks, fault: {link: "node3/*", delay: 2s, for: 5s}}
end: {at: 10s}
expect: [db.node == node2, out.failed == 1, out.outcome == failed]
