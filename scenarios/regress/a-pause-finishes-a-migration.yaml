# The migration used to fail after it had sent the last page.
name: under QEMU's policies a paused VM arrives, and stays paused until it is resumed
networks: {lan: 100Mbit/s}
nodes: {n1..n2: {memory: 1GiB, nics: [lan]}}
vms: {db: {node: n1, memory: 16MiB, nics: [lan], guest: {writers: [{pages: 8MiB, touch: 20000/s}]}}}
policy: kubevirt
timeline:
  - {at: 1s, live-migrate: {vm: db, to: n2}, as: there}
  - {at: 4s, power: {machine: db, do: pause}}
  - {when: there.step == stop-copy, delay: 10ms, power: {machine: db, do: resume}, as: early}
  - {at: 7s, live-migrate: {vm: db, to: n1}, as: back}
  - {at: 10s, power: {machine: db, do: resume}, as: wake}
end: {at: 11s}
expect:
  - there.outcome == succeeded and there.total-time > 3s and back.outcome == succeeded
  - wake.outcome == succeeded and db.state == running and db.node == n1
  - db.longest-pause > 5.9s and early.cause == busy
