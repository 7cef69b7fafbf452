name: a host adopts a VM while its store fails
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {one: 256MiB}}
nodes: {h1..h2: {memory: 16MiB, nics: [lan]}}
vms:
  db: {node: h1, memory: 256KiB, disks: [{size: 1MiB, place: array/one}]}
timeline:
  - {at: 3s, fault: {machine: h1, crash: true}}
  - {at: 7s, fault: {machine: h2, store-errors: 100%}, as: broken}
  - {at: 5s, force-luns: {vm: db, to: h2}, as: force}
  - {when: force.end, delay: 1s, fault: {machine: h2, crash: true, for: 2s}, as: outage}
  - {when: outage.start, delay: 1s, stop: broken}
  - {when: outage.end, delay: 10s, power: {machine: db, do: power-on}}
end: {at: 5min}
expect:
  - force.outcome != succeeded or db.state == running
