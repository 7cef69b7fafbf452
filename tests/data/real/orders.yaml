name: each way to give an order has one result in both kinds of run
networks: {lan: 100Mbit/s}
nodes:
  n1..n3: {memory: 128MiB, nics: [lan], disks: [1GiB]}
  c1..c2: {memory: 16MiB, nics: [lan]}
clusters: {pair: {nodes: c*}}
vms:
  a: {node: n1, memory: 1MiB}
  b: {node: n1, memory: 1MiB}
  big: {node: n1, memory: 64MiB}
  db: {node: n2, memory: 1MiB, disks: [2MiB]}
  late: {node: n3, memory: 1MiB, disks: [2MiB]}
timeline:
  - {at: 1s, live-migrate: {vm: big, to: n2}, as: long}
  - {at: 1200ms, cancel: long, as: enough}
  - {at: 1s, snapshot: db, as: mark}
  - {at: 2s, fault: {machine: [c1, c2], crash: true, for: 2s}}
  - {at: 3s, prevent-quorum: c1}
  - {at: 3s, live-migrate: {vm: a, to: n2}, as: move}
  - {at: 3s, force-resume: {vm: b, node: n2}, as: needless}
  - {at: 4s, fault: {machine: n3, freeze: true}}
  - {at: 5s, snapshot: late, as: unprepared}
  - {at: 6s, fault: {machine: n3, crash: true}}
  - {at: 6s, fault: {machine: [a, b], crash: true, for: 1s}}
  - {at: 6s, delete-snapshot: db, as: merge}
  - {at: 7s, live-migrate: {vm: late, to: n2, storage: local}, as: gone}
  - {at: 9s, restart: a, as: again}
  - {at: 9s, power: {machine: big, do: reboot}, as: reset}
  - {at: 9s, fault: {machine: b, freeze: true, for: 2s}}
  - {at: 10s, restart: b, as: hung}
end: {at: 14s}
expect:
  - long.outcome == cancelled and enough.outcome == succeeded
  - move.outcome == succeeded and mark.outcome == succeeded and merge.outcome == succeeded
  - needless.cause == not-found and gone.cause == not-found
  - unprepared.cause == node-lost and hung.cause == wrong-state
  - again.outcome == succeeded and reset.outcome == succeeded
  - a.node == n2 and a.state == running and b.state == running and big.state == running
  - not pair.quorum
