# For `orrery fuzz`: a VM takes its LUN along whenever it fails over, and always comes back to its first node.
name: a VM of a cluster has a LUN to itself
hard-guests: true
ranges:
  count: [3, 2]
  isolation: [0s, 5s]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {own: {size: 64MiB, mount-time: 100ms, unmount-time: 100ms}}
nodes:
  node1..node$count: {memory: 16MiB, nics: [lan, storage]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, heartbeat: {interval: 2s, threshold: 3}, isolation: $isolation}
vms:
  db:
    cluster: office
    node: node1
    memory: 128KiB
    nics: [lan]
    failover: {preferred-owners: [node1], failback: 2s, threshold: 100}
    disks: [{size: 1MiB, place: array/own}]
    guest: {ledgers: [{records: 64, batch: 1, every: 3s}]}
timeline:
  - {at: 2s, quick-migrate: {vm: db, to: node2}, outcome: succeeded}
  - {at: 4s, live-migrate: {vm: db, to: node1}, outcome: succeeded}
end: {at: 6s}
expect: [office.quorum, db.state == running, db.ledger.missing == 0]
