# A VM on each protocol. Both migrate, the file server reboots, and a host dies.
# Only node1 can take them then. Otherwise the order in which the nodes reconnect would decide, which is a race.
networks: {lan: 1Gbit/s}
file-servers:
  filer:
    portals: [lan]
    disks: [1GiB]
    shares: {smb: {size: 128MiB, continuous: true}, nfs: {size: 128MiB, protocol: nfs}}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan]}
clusters:
  office: {nodes: node*, witness: filer/smb, isolation: 0s, heartbeat: {interval: 500ms, threshold: 5}}
vms:
  db1: {cluster: office, node: node1, failover: {possible-owners: [node1, node2]}, memory: 1MiB, disks: [{size: 8MiB, place: filer/smb}], guest: {ledgers: [{every: 200ms, records: 64}]}}
  db2: {cluster: office, node: node1, failover: {possible-owners: [node1, node2]}, memory: 1MiB, disks: [{size: 8MiB, place: filer/nfs}], guest: {ledgers: [{every: 200ms, records: 64}]}}
timeline:
  - {at: 3s, live-migrate: {vm: db1, to: node2}, as: first}
  - {when: first.end, live-migrate: {vm: db2, to: node2}, as: second}
  - {when: second.end, fault: {machine: filer, crash: true, for: 500ms}}
  - {when: second.end, delay: 4s, fault: {machine: node2, crash: true}}
end: {when: db1.failovers + db2.failovers == 2 and each(db*.state == running), then: 2s, at-most: 2min}
expect:
  - first.outcome == succeeded and second.outcome == succeeded
  - each(db*.failovers == 1) and each(db*.io.failed == 0) and each(db*.ledger.missing == 0)
