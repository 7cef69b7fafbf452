# A node loses its only path to a shared LUN while writes are under way. It kept them until the path
# was back, and so never gave the VM away. The old writes must not land when the path does come back.
networks: {lan: 1Gbit/s, storage: {rate: 1Gbit/s, delay: 10ms}}
sans: {array: {portals: [storage], disks: [1GiB], luns: {plain: {size: 64MiB, shared: true}}}}
nodes: {node1..node3: {memory: 64MiB, nics: [lan, storage]}}
clusters: {office: {nodes: node*}}
vms:
  db1..db2:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 1MiB, place: array/plain}]
    guest: {io: [{writes: 80%, rate: 20/s, depth: 4, span: 64KiB}]}
timeline:
  - {at: 6020ms, fault: {link: node1/storage, down: true}, as: cut}
  - {at: 7s, checkup: {}, as: look}
  - {when: look.end, stop: cut}
  - {when: cut.end, delay: 30s, live-migrate: {vm: db1, to: node1}, as: back}
expect:
  - back.outcome == succeeded
  - {reaches: a member revokes a key on request}
