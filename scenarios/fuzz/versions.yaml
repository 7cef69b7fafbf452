# For `orrery fuzz`: a cluster under each version. The longest waits are cut to what faults outlast.
name: a cluster of any version is backed up, and a node is rebooted
hard-guests: true
ranges:
  version: [2008-r2, 2012, 2012-r2, 2016, 2019, 2022, 2025]
  count: 3..4
  isolation: [0s, 6s]
  rule: [turn-off, reset]
  limit: [0s, 4s]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [10GiB], luns: {vms: 1GiB, witness: 1GiB}}
nodes:
  node1..node$count: {memory: 256MiB, nics: [lan, storage], replica: {max-transfers: 1}}
  branch: {memory: 256MiB, nics: [lan], disks: [2GiB]}
clusters:
  office:
    nodes: node*
    version: $version
    witness: array/witness
    heartbeat: 250ms
    isolation: $isolation
    without-quorum: $rule
    volumes: {Volume1: {lun: array/vms, pause-after: 3s, pause-limit: $limit}}
vms:
  db1..db2:
    cluster: office
    node: node2
    memory: 1MiB
    nics: [lan]
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 50%, rate: 4/s, span: 64KiB, flush-every: 4}]}
    replica: {to: branch, every: 30s, first-copy: done}
    failover: {heartbeat-timeout: 5s, retry-after: 10s}
  test:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1}]
    guest: {io: [{writes: 100%, rate: 30/min, span: 32KiB}]}
    failover: {priority: low}
timeline:
  - {at: 5s, backup: {volume: office/Volume1, rate: 4Mbit/s}, outcome: succeeded}
  - {at: 15s, shut-down: {machine: node2, for: 3s}, outcome: succeeded}
end: {at: 40s}
expect:
  - office.quorum
