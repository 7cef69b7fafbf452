# A write lands just as its controller freezes. When that thaws, long after a takeover, the write must not count as a
# late one.
name: thawed controller sees an old write end
networks: {storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks: [1GiB]
    shares: {vms: {size: 256MiB, protocol: nfs}}
nodes:
  node1..node3: {memory: 16MiB, nics: [storage]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: filer/vms}]
    guest: {ledgers: [{every: 1s, records: 64}]}
accept: [added-faults]
timeline:
- {at: 1s, quick-migrate: {vm: db, to: node2}, as: first}
- {when: first.end, live-migrate: {vm: db, to: node3}, as: second}
- {when: second.end, delay: 1s, quick-migrate: {vm: db, to: node1}}
- {call: {machine: filer/controller1, name: rt_alloc, in: nfs_open, task: file server}, nth: 6, fault: {machine: filer/controller1, freeze: true, for: 12s}, as: fuzz3}
end: {at: 20s}
