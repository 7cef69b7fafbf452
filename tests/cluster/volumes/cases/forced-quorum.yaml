# node3 is cut off, and its quorum is forced although the others are well. They still confirm each
# other's keys, but must not get back on the LUN.
extends: ../base.yaml
name: a forced quorum keeps the other half off the volume
timeline:
  - {at: 1s, fault: {link: node3/cluster, down: true}}
  - {at: 10s, force-quorum: node3, as: force}
end: {at: 45s}
expect:
  - force.outcome == succeeded and office/Volume1.coordinator == node3
  - node3.io.way == direct and node1.io.way != direct and node2.io.way == offline
accept: [data-loss/db]
