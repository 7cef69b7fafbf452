# The first controller still accepted reservations, and the second never learned of them.
name: a controller takes over from one that is alive
networks: {lan: {rate: 1Gbit/s, delay: 5ms}, san1: {rate: 1Gbit/s}, san2: {rate: 1Gbit/s}}
sans:
  a-array: {portals: [san1, san2], disks: [{size: 8GiB}], luns: {one: 1GiB, two: 1GiB}, controllers: 2}
nodes:
  a1: {memory: 8MiB, nics: [lan, san1]}
  a2: {memory: 8MiB, nics: [lan, san1]}
clusters:
  a: {nodes: [a1, a2], volumes: {One: {lun: a-array/one}, Two: {lun: a-array/two}}, version: 2019}
seed: 844193
timeline:
  - {at: 500ms, drain: {node: a1}}
  - {at: 7887us, fault: {machine: a-array, freeze: true, for: 3432ms}}
  - {at: 887465us, fault: {machine: a-array/controller1, reboot: true, for: 59ms}}
end: {at: 7s}
