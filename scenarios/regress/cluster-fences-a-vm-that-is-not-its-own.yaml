# The VM belongs to no cluster, but its host does. Its requests failed for good once the host had been fenced, it had to wait for the
# cluster before it opened a file, and it was given up when the server had forgotten its handles.
name: cluster fences a VM that is not its own
vary:
  protocol: [smb, nfs]
  trouble:
    fence: {machine: node1, freeze: true, for: 10s}
    reboot: {machine: filer, crash: true, for: 1s}
networks: {lan: 1Gbit/s}
file-servers:
  filer: {portals: [lan], disks: [1GiB], shares: {vms: {size: 256MiB, protocol: $protocol}}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, share-pause-limit: 0s}
vms:
  own:
    node: node1
    memory: 128KiB
    disks: [{size: 2MiB, place: filer/vms, parent: base.vhdx}]
    guest: {ledgers: [{every: 500ms, records: 64}]}
  db:
    cluster: office
    node: node1
    memory: 128KiB
    disks: [{size: 2MiB, place: filer/vms, parent: base.vhdx}]
    guest: {ledgers: [{every: 500ms, records: 64}]}
timeline:
- {at: 2s, fault: $trouble}
end: {at: 25s}
expect: [own.state == running and own.io.failed == 0 and own.ledger.missing == 0, db.state == running]
