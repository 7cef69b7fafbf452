# The first target crashes after the commit point, and gives the VM back when it is up again.
# The drain then has to try the other target.
name: a drain goes on after its VM was taken back
vary:
  disks:
    - []
    - [{size: 4MiB, place: array/own}]
    - [{size: 4MiB, place: array/all}]
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {own: 64MiB, all: {size: 64MiB, shared: true}}}}
nodes: {host1..host3: {memory: 64MiB, nics: [lan]}}
vms:
  db: {node: host1, memory: 4MiB, disks: $disks}
timeline:
  - {at: 1s, drain: host1, as: empty}
  - {when: empty-db.step == resume, fault: {machine: host2, crash: true, for: 5s}}
end: {when: empty.end, then: 5s, at-most: 5min}
expect:
  - empty.failed == 0 and db.node == host3 and db.state == running
  - reaches: a migration turns to another target
