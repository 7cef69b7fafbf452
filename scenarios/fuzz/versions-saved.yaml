# For `orrery fuzz`: VMs that are saved, follow their volume, and start with their host.
name: a stretched cluster preempts a VM, is shut down, and evicts a node
hard-guests: true
ranges:
  version: [2008-r2, 2012, 2012-r2, 2016, 2019, 2022, 2025]
  isolation: [0s, 4s]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sites: {north: [node1, node2], south: [node3]}
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [10GiB], luns: {vms: 1GiB, own: 1GiB}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
  branch: {memory: 32MiB, nics: [lan], disks: [2GiB], version: $version}
clusters:
  office:
    nodes: node*
    version: $version
    heartbeat: {interval: 250ms, threshold: 5, cross-subnet-threshold: 8}
    isolation: $isolation
    failover: {follow-volume: 3s, starts-at-once: 1}
    volumes: {Volume1: {lun: array/vms, pause-after: 3s, pause-below: 0B}}
vms:
  db:
    cluster: office
    node: node1
    memory: 18MiB
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{every: 200ms}]}
    failover: {priority: low}
  mail:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: array/own}]
    guest: {ledgers: [{every: 200ms}]}
  big2: {cluster: office, node: node2, memory: 18MiB, failover: {priority: high}}
  big3: {cluster: office, node: node3, memory: 18MiB, failover: {priority: high}}
  till: {node: branch, memory: 1MiB, disks: [16MiB], guest: {ledgers: [{every: 200ms}]}}
timeline:
  - {at: 4s, shut-down: {machine: office, for: 1s}, outcome: succeeded}
  - {at: 12s, evict: node3, outcome: succeeded}
  - {at: 20s, join: node3, outcome: succeeded}
  - {at: 26s, move-volume: {volume: office/Volume1, to: node3}, outcome: succeeded}
end: {at: 45s}
expect:
  - office.quorum
