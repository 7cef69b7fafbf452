# For `orrery fuzz`: a cluster across two sites, with a witness and a replica at a third.
name: a stretched cluster runs its VMs
hard-guests: true
ranges:
  delay: 100us..20ms
  transit: [true, false]
sites: {a: [node1, node2, array], b: [node3, node4], c: [share, spare]}
networks:
  lan-a: {rate: 1Gbit/s, switches: 2, team: 2}
  lan-b: {rate: 1Gbit/s, mtu: 9000B}
  lan-c: 1Gbit/s
lines:
  ab: {between: [lan-a, lan-b], rate: 100Mbit/s, delay: $delay}
  ac: {between: [lan-a, lan-c], rate: 10Mbit/s, delay: 10ms, transit: $transit}
  bc: {between: [lan-b, lan-c], rate: 10Mbit/s, delay: 10ms}
sans:
  array: {portals: [lan-a], path-timeout: 4s, disks: [20GiB], luns: {vms: 4GiB}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan-a]}
  node3..node4: {memory: 256MiB, nics: [lan-b]}
  spare: {memory: 256MiB, nics: [lan-c], disks: [10GiB]}
clients:
  share: {nics: [lan-c]}
clusters:
  metro:
    nodes: node*
    witness: share
    preferred-site: a
    heartbeat: {cross-subnet-threshold: 8}
    volumes: {Volume1: array/vms}
vms:
  db:
    cluster: metro
    memory: 2MiB
    disks: [{size: 16MiB, place: metro/Volume1}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
    replica: {to: spare, every: 30s}
  web: {cluster: metro, node: node3, memory: 4MiB}
timeline:
  - {at: 10s, live-migrate: {vm: web, to: node1}, outcome: succeeded}
  - {at: 20s, live-migrate: {vm: db, to: node4}, outcome: succeeded}
end: {at: 1min}
