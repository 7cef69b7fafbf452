# The newer instance is at the office, but the branch is not empty.
name: a node is drained while its vm runs twice
networks:
  line: {rate: 10Mbit/s, delay: 2ms}
nodes:
  office: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
  branch: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: office
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: part}]
    replica: {to: branch, every: 30s, points: 2, as: part}
accept: [added-faults]
timeline:
- {at: 38s, fail-over: {vm: db, how: planned}}
- {at: 39s, fail-over: {vm: db, how: unplanned}}
- {at: 39s, fault: {link: office/line, down: true, for: 1s}, as: fuzz14}
- {at: 40s, fault: {link: office/line, down: true, for: 10s}, as: fuzz5}
- {at: 50s, drain: {node: branch}, as: fuzz10}
- {when: fuzz10.end, return: fuzz10, as: fuzz10-undo}
end: {at: 51s}
expect:
- fuzz10.outcome == failed
