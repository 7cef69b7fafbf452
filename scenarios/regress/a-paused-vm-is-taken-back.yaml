# The oracle `liveness` used to require that the VM runs again.
name: a paused VM stays paused when its source takes it back
networks: {lan: 100Mbit/s}
nodes: {n1..n2: {memory: 1GiB, nics: [lan]}}
vms: {db: {node: n1, memory: 512KiB, starts-with-node: true}}
policy: kubevirt
timeline:
  - {at: 1s, live-migrate: {vm: db, to: n2}, as: there}
  - {at: 1050ms, power: {machine: db, do: pause}}
  - {when: there.step == resume, fault: {machine: n2, crash: true, for: 1s}}
  - {at: 19s, power: {machine: db, do: resume}, as: wake}
end: {at: 20s}
expect:
  - there.outcome == failed and db.longest-pause > 17s
  - wake.outcome == succeeded and db.state == running and db.node == n1
