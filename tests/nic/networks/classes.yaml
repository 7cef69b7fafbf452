name: each class is recognised, and kept to its own maximum
networks:
  lan:
    rate: 100Mbit/s
    team: {nics: 2, balance: failover}
    qos:
      management: {maximum: 1Mbit/s}
      migration:  {maximum: 2Mbit/s}
      storage:    {maximum: 3Mbit/s}
      replica:    {maximum: 4Mbit/s}
      vms:        {maximum: 5Mbit/s}
      cluster:    {maximum: 20kbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {data: 64MiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
clients: {alice: {nics: [lan]}}
vms:
  web: {node: node1, memory: 16MiB, nics: [lan]}
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/data}]
    guest: {io: [{size: 64KiB, depth: 4, writes: 100%}]}
timeline:
  - {at: 0s, tcp-bulk: {from: node1, to: alice, bytes: 1GB}}
  - {at: 0s, tcp-bulk: {from: node1, to: alice, bytes: 1GB, port: 80}}
  - {at: 0s, tcp-bulk: {from: web, to: alice, bytes: 1GB, port: 3260}}
  - {at: 0s, live-migrate: {vm: web, to: node2}}
end: {at: 5s}
expect:
  - node1/lan.bandwidth.management == 1Mbit/s +- 5%
  - node1/lan.bandwidth.migration == 2Mbit/s +- 5%
  - node1/lan.bandwidth.storage == 3Mbit/s +- 5%
  - node1/lan.bandwidth.replica == 4Mbit/s +- 5%
  - node1/lan.bandwidth.vms == 5Mbit/s +- 5%
  - node1/lan.bandwidth.cluster < 30kbit/s
accept: [failed-order/live-migrate1]
