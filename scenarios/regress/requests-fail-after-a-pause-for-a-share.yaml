# db1 stays paused on its node, as `share-pause-limit` says. Its requests fail only by a second fault, so the cluster
# was not late.
name: requests fail after a pause for a share
networks: {cluster: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 1
    disks: [{size: 1GiB, model: flash-protected}]
    shares: {smb: {size: 256MiB, continuous: true}}
nodes:
  node1..node2: {memory: 256MiB, nics: [cluster, storage]}
clusters:
  office: {nodes: node*, witness: filer/smb, share-pause-limit: 30min}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/smb, as: vhd}]
    guest: {ledgers: [{every: 1s, records: 64}]}
accept: [added-faults]
timeline:
- {at: 1s, fault: {link: node1/storage, down: true, for: 5min}, as: fuzz2}
- {call: {machine: node1, name: rt_wait, in: share_send, task: storage, after: share.vm-paused}, fault: {disk: filer/disk1, read-errors: 100%, write-errors: 100%, flush-errors: 100%, for: 500ms}, as: fuzz3}
end: {at: 500s}
expect:
- db1.node == node1
- db1.io.failed > 0
