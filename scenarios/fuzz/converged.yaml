# For `orrery fuzz`: one team of NICs carries the cluster, iSCSI, migrations and clients.
name: a cluster on a converged network
hard-guests: true
ranges:
  balance: [connections, ports, addresses, failover]
  switch: [priorities, weights, fifo]
  r2ts: [4, 1, 16]
networks:
  lan:
    rate: 100Mbit/s
    team: {nics: 2, balance: $balance}
    qos:
      switch: $switch
      cluster: {priority: 7, vlan: 11}
      migration: {weight: 2, maximum: 60Mbit/s, vlan: 12}
      storage: {minimum: 20Mbit/s, vlan: 13}
sans:
  array:
    portals: [lan]
    max-burst: 8KiB
    outstanding-r2ts: $r2ts
    disks: [10GiB]
    luns: {vms: 1GiB}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
clients:
  alice: {nics: [lan]}
vms:
  web1..web2:
    cluster: office
    memory: 1MiB
    nics: [lan]
    qos: {maximum: 1Mbit/s, vlan: 20}
    disks: [{size: 16MiB, place: office/Volume1}]
    guest: {io: [{size: 64KiB, writes: 50%, rate: 1/s, span: 256KiB, flush-every: 4}]}
timeline:
  - {at: 5s, request: {from: alice, to: web1..web2, every: 1s, response-size: 32KiB}, as: shop1..shop2}
end: {at: 30s}
expect: [each(web*.state != paused)]
