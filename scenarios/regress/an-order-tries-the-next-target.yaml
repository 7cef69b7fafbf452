# Nobody knows yet that node2 has lost its storage. These orders gave up after their first target.
name: an order tries the next target
vary:
  order:
    limit-not-reached: {at: 6s, drain: {node: node1, time-limit: 10min}, as: order}
    limit-reached: {at: 6s, drain: {node: node1, time-limit: 2s}, as: order}
    move: {at: 6s, move-vm: db, as: order}
networks: {lan: 1Gbit/s, san: 1Gbit/s}
file-servers: {filer: {portals: [san], disks: [1GiB], shares: {vms: 256MiB}}}
nodes:
  node1: {memory: 16MiB, nics: [lan, san]}
  node2: {memory: 32MiB, nics: [lan, san]}
  node3: {memory: 16MiB, nics: [lan, san]}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 2MiB, place: filer/vms}]}}
timeline:
  - {at: 5s, fault: {link: node2/san, down: true}}
  - $order
end: {at: 60s}
expect: [order.outcome == succeeded, db.node == node3]
