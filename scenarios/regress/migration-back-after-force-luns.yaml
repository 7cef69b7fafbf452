# The scenario was rejected with "'db' is on 'h1' already".
name: a VM goes back to the host from which it was taken
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {one: 256MiB}}
nodes: {h1..h2: {memory: 16MiB, nics: [lan]}}
vms:
  db: {node: h1, memory: 256KiB, starts-with-node: true, disks: [{size: 1MiB, place: array/one}]}
timeline:
  - {at: 3s, fault: {machine: h1, crash: true, for: 30s}}
  - {at: 5s, force-luns: {vm: db, to: h2}}
  - {at: 25s, power: {machine: db, do: power-on}}
  - {at: 90s, live-migrate: {vm: db, to: h1}, as: back}
end: {at: 3min}
expect: [back.outcome == succeeded, db.state == running]
