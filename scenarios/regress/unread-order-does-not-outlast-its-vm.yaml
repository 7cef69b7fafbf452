# A host boots with an ended order in its store, and cannot read it yet when the VM leaves. After the next boot it must not
# open the VM's folder, where it would remove the files of a snapshot that the new host is taking.
name: an unread order does not outlast its VM
networks: {storage: 1Gbit/s}
file-servers:
  filer: {portals: [storage], controllers: 1, disks: [1GiB], shares: {vms: {size: 256MiB, protocol: nfs}}}
nodes:
  node1..node2: {memory: 16MiB, nics: [storage]}
vms:
  db: {node: node1, memory: 128KiB, starts-with-node: true, disks: [{size: 2MiB, place: filer/vms}]}
timeline:
- {at: 1s, snapshot: db}
- {call: {machine: node1, name: rt_store_remove, in: job_remove_stored}, fault: {machine: node1, call-fails: true, for: 400ms}}
- {at: 1.9s, fault: {machine: node1, reboot: true, for: 1ms}}
- {call: {machine: node1, name: rt_store_get, task: orders-recall}, fault: {machine: node1, call-fails: true, for: 1ms}}
- {at: 2.3s, quick-migrate: {vm: db, to: node2}}
- {at: 5.998s, snapshot: db}
- {at: 6s, fault: {machine: node1, reboot: true, for: 1ms}}
- {at: 8s, snapshot: db}
end: {at: 12s}
expect:
- db.node == node2 and db.state == running
