# The node still took itself for the owner, so it did not register again, and the array refused the guest.
name: a VM returns to a node whose flush failed when it gave the LUN
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {own: 256MiB}}
clusters:
  office: {nodes: node*}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 4MiB, place: array/own}]
    guest: {io: [{writes: 50%, rate: 5/s, span: 64KiB}]}
timeline:
  - {at: 3s, fault: {disk: array/disk1, flush-errors: 100%, for: 1s}}
  - {at: 3s, fail-over: {vm: db, to: node3}, as: away}
  - {at: 15s, live-migrate: {vm: db, to: node2}, as: back}
end: {at: 30s}
expect:
  - away.outcome == succeeded and back.outcome == succeeded
  - db.io.failed == 1 # its last flush before the fail-over
