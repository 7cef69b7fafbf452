# At long round trips the silence of the array was taken for that of the LUN's owner.
name: a distant array stalls in a contest for a LUN
vary:
  stalls-at: [63s, 64s]
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 100ms}}
sans: {array: {portals: [san], path-timeout: 30s, disks: [1GiB], luns: {vms: 512MiB}}}
nodes: {h1..h2: {memory: 16MiB, nics: [lan, san]}}
vms:
  busy:
    node: h1
    memory: 128KiB
    disks: [{size: 1MiB, place: array/vms}]
    guest: {io: [{writes: 100%, rate: 0.1/s}]}
  idle: {node: h1, running: false, memory: 128KiB, disks: [{size: 1MiB, place: array/vms}]}
timeline:
  - {at: 20s, live-migrate: {vm: busy, to: h2}}
  - {at: 60s, force-luns: idle, as: force}
  - {at: $stalls-at, fault: {machine: array/controller1, freeze: true, for: 9s}}
end: {at: 120s}
expect:
  - force.outcome == failed and busy.io.failed == 0
