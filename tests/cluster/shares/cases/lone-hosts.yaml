# Without a cluster a VM migrates over its share. The open of a host that has crashed does not keep
# the same host out.
name: hosts without a cluster share a file server
vary: {protocol: [smb, nfs]}
networks: {lan: 1Gbit/s}
file-servers:
  filer: {portals: [lan], disks: [1GiB], shares: {vms: {size: 256MiB, protocol: $protocol}}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan]}
vms:
  db1..db2:
    node: node1..node2
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/vms, parent: base.vhdx}]
    guest: {ledgers: [{every: 200ms, records: 64}]}
timeline:
  - {at: 1s, live-migrate: {vm: db1, to: node2}, as: move}
  - {at: 3s, fault: {machine: node2, crash: true, for: 1s}}
  - {at: 5s, power: {machine: db1, do: power-on}}
end: {at: 8s}
expect:
  - move.outcome == succeeded and db1.io.longest-stall < 1s
  - db1.state == running and db1.ledger.missing == 0 and db1.io.failed == 0
