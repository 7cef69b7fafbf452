# Batches of memory queued behind each other for longer than a request may take.
name: memory is saved at long round trips
vary:
  order:
    quick: {at: 30s, quick-migrate: {vm: db, to: node3}, as: order}
    snapshot: {at: 30s, snapshot: {vm: db}, as: order}
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
clusters: {office: {nodes: node*, pool: {disks: node*/disk1}, volumes: {V: {size: 96MiB, mirror: 2}}}}
vms: {db: {cluster: office, node: node2, memory: 6MiB, disks: [{size: 2MiB, place: office/V}]}}
timeline:
  - {at: 5s, fault: {link: "*/lan", delay: 950ms, direction: to}}
  - $order
end: {at: 600s}
expect: [order.outcome == succeeded]
