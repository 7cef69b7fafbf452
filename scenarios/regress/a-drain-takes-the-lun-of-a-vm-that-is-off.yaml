# A drain ends only when the LUN of a VM that is off has left too. So that VM starts at once
# even if the node goes down at that instant.
name: a drain takes the LUN of a VM that is off
vary:
  unmount: [0s, 20s]
  then:
    shut-down: {when: drained.end, shut-down: node2}
    power-cut: {when: drained.end, fault: {machine: node2, crash: true}}
networks: {lan: 1Gbit/s}
sans:
  array:
    portals: [lan]
    disks: [{size: 1GiB, lazy-cache: true}]
    luns: {vms: {size: 256MiB, mount-time: 1s, unmount-time: $unmount}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*, isolation: 240s}}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 1MiB, place: array/vms}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 5s, power: {machine: db, do: power-off}}
  - {at: 10s, drain: {node: node2}, as: drained}
  - $then
  - {when: drained.end, delay: 1s, power: {machine: db, do: power-on}, as: start}
end: {at: 60s}
expect:
  - drained.outcome == succeeded and start.outcome == succeeded and start.duration < 5s
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0
