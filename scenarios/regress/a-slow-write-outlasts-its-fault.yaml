# The fault ends after 100 ms, but the write that it has delayed takes 10 s. The oracle `liveness` must wait for that
# too.
name: a slow write outlasts its fault
networks: {storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 1
    disks: [1GiB]
    shares: {vms: {size: 256MiB, protocol: nfs}}
nodes:
  node1..node2: {memory: 16MiB, nics: [storage]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: filer/vms}]
accept: [added-faults]
timeline:
- {at: 1s, quick-migrate: {vm: db, to: node2}, as: first}
- {call: {machine: node2, name: rt_read_bytes, in: share_receive, task: share client, object: port 2049}, nth: 5, fault: {machine: node2, store-latency: 10s, for: 100ms}, as: fuzz1}
end: {at: 20s}
expect:
- db.node == node2
